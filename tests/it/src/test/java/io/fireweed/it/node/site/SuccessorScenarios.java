package io.fireweed.it.node.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.backup.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/// Clusters that take the place of a saved one by other means than Fireweed's own restore.
public abstract class SuccessorScenarios extends Scenarios {
  /// The token of a cluster that names none. A restore with it gives the old cluster id again.
  public static final String FIRST_TOKEN = "etcd-cluster";

  public final List<RunningAgent> agents = new ArrayList<>();

  /// The flag for commands that read keys, with a blank before it; empty without encryption.
  public String identity = "";

  @AfterEach
  public void stopAgents() throws IOException {
    while (!agents.isEmpty()) {
      agents.removeLast().close();
    }
  }

  /// Gives the machines only the keys for writing.
  public void encrypt() throws IOException {
    Keys.Pair pair = Keys.newPair();
    site.settings =
        "encryption: {recipients: [%s], link-key: %s}"
            .formatted(pair.recipient(), Keys.newLinkKey());
    identity = " --identity " + Files.writeString(site.folder.resolve("kit"), pair.identity());
  }

  public void addSecondRepository() {
    site.second = Optional.of("file:" + site.folder.resolve("far"));
  }

  public void beginWithAgents() throws IOException {
    site.every = "3s";
    site.all().forEach(Box::start);
    long revision = site.write("base");
    for (Box box : site.all()) {
      box.settings = "drill: off";
      agents.add(box.agent());
      agents.getLast().awaitWatching(revision);
    }
    site.write("segment");
    site.all().forEach(site::backup);
  }

  /// {@return a file with a point and an automatic bump}
  public Path extract(String point, String name) {
    Path file = site.folder.resolve(name);
    m1.fireweed("extract " + point + " --bump auto --output " + file + identity).ends(0);
    return file;
  }

  /// Replaces the directories of some machines as etcd's guide says, and starts their members.
  public void restoreByEtcd(Path snapshot, String token, List<Box> boxes, String... flags) {
    restoreDirectoriesByEtcd(snapshot, token, boxes, flags);
    boxes.forEach(Box::start);
    boxes.forEach(Box::header);
  }

  public void restoreDirectoriesByEtcd(
      Path snapshot, String token, List<Box> boxes, String... flags) {
    boxes.forEach(Box::wipe);
    site.clock.catchUp();
    for (Box box : boxes) {
      box.kind
          .programs()
          .offlineTool(
              Stream.concat(
                      Stream.of(
                          "snapshot",
                          "restore",
                          snapshot.toString(),
                          "--name=" + box.name,
                          "--data-dir=" + box.data,
                          "--initial-cluster=" + site.initialCluster(box),
                          "--initial-cluster-token=" + token,
                          "--initial-advertise-peer-urls=" + box.peerUrl),
                      Stream.of(flags))
                  .toList())
          .requireSuccess();
    }
  }

  /// No machine has an alarm, and the newest point of each repository is the running cluster.
  public void requireQuiet() {
    String word = "quiet-" + site.acknowledged.size();
    site.write(word);
    site.all().forEach(site::backup);
    for (Box box : site.all()) {
      // An agent reports what its last look at the repository has found.
      Eventually.within(
          Site.PATIENCE,
          site::lastWords,
          () -> box.fireweed(agents.isEmpty() ? "points --max-age 1h" : "status").exitCode() == 0);
    }
    for (String place : Stream.concat(Stream.of(site.repository), site.second.stream()).toList()) {
      assertThat(m1.fireweed("get " + place + "@latest last" + identity).ends(0, word).text())
          .doesNotContain("warning");
      m1.fireweed("verify " + place + identity).ends(0);
    }
  }

  /// The commands for a machine take the running cluster for the right one, and bring it back.
  public void requireOperable(Box... lost) throws IOException {
    m1.fireweed("doctor" + identity).ends(0);
    m1.kill();
    m1.node("guard").ends(0);
    m1.node("start").ends(0);
    m1.node("wait --all").ends(0);
    site.backup();
    site.age();
    site.all().forEach(Box::kill);
    site.lose(lost);
    site.awaitStaleBackup();
    site.onEach(site.all(), "recover" + identity, 0);
    site.requireRecovered();
    requireQuiet();
  }
}
