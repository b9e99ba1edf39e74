package io.fireweed.it.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The cluster writes and compacts before its backups go on. They are encrypted, so a run cannot
/// compare the cluster with the ticks that end in the gap.
@Tag("guards")
@Tag("release")
class RevertedMachinesIT extends Scenarios {
  private static final String UNCOMPARED = "nothing was compared";

  @Test
  void theKitShowsThatAllMachinesWereRevertedToSnapshots() throws IOException {
    begin();
    site.all().forEach(Box::kill);
    for (Box box : site.all()) {
      box.image("image");
      Site.run("cp", "-a", box.home.resolve("work"), box.home.resolve("work-image"));
    }
    site.all().forEach(Box::start);
    String lost = tickAndDie().id();
    site.all().forEach(Box::kill);
    for (Box box : site.all()) {
      box.putBack(box.home.resolve("image"));
      Site.run("rm", "-r", box.home.resolve("work"));
      Site.run("mv", box.home.resolve("work-image"), box.home.resolve("work"));
    }
    site.all().forEach(Box::start);
    passAndBackUp();

    m2.fireweed("doctor --identity " + kit()).ends(3, Code.SEVERAL_HISTORIES);
    String wait = "wait --all --timeout 1s --identity " + kit();
    m2.node(wait).ends(6, Code.SEVERAL_HISTORIES, lost);
    m2.node(wait + " --history " + lost).ends(6, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m2.node(wait + " --history " + furthest().id()).ends(0);
    m2.node(wait + " --accept-other-history").ends(0);
    m2.node("wait --all").ends(0);
    assertThat(m2.fireweed("status").ends(3, Code.BACKUP_GAP, UNCOMPARED, "--identity").text())
        .doesNotContain(Code.SEVERAL_HISTORIES.tag());
  }

  @Test
  void anOrdinaryGapKeepsNoClientWaiting() throws IOException {
    begin();
    tickAndDie();
    passAndBackUp();

    assertThat(m2.node("wait --all --timeout 1m --identity " + kit()).ends(0).text())
        .doesNotContain("warning");
  }

  private Path kit() {
    return site.folder.resolve("kit.txt");
  }

  private void begin() {
    site.every = "1h";
    m1.fireweed("init --encrypt --output " + kit()).ends(0);
    site.settings = Site.run("sed", "-n", "s/^#> //p", kit());
    site.all().forEach(Box::start);
    site.write("base");
    site.all().forEach(site::backup);
  }

  /// Kills an agent while only its ticks have the last writes. {@return its folder}
  private Folder tickAndDie() throws IOException {
    Call agent = m1.process(List.of(), "run").says("watching");
    m1.put("base");
    site.acknowledged.put("base", "v");
    long last = m1.header().getRevision();
    Eventually.within(Site.PATIENCE, agent::toString, () -> furthest().lastRevision() == last);
    agent.abandon();
    return furthest();
  }

  private void passAndBackUp() {
    IntStream.range(0, 20).forEach(i -> m1.put("new-" + i));
    m1.compact();
    List.of(m3, m2, m1).forEach(site::backup);
  }

  private Folder furthest() throws IOException {
    return site.catalog().folders().stream()
        .max(Comparator.comparingLong(Folder::lastRevision))
        .orElseThrow();
  }
}
