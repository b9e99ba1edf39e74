package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The last release without an agent reads what an agent has stored, up to its last segment.
@Slow
class ReleaseWithoutTicksIT extends TickScene {
  private EarlierRelease earlier;

  @BeforeEach
  void buildIt() throws IOException {
    earlier = EarlierRelease.assume("77eecffe");
  }

  private FireweedRun ls(String point) {
    return repo.runBy(earlier, "ls", point, "--values", "-w", "json").requireExit(0);
  }

  private void restoreInto(String name) {
    repo.runBy(
            earlier,
            "restore",
            "latest",
            "--members=" + plan.initialCluster(),
            "--output-dir=" + folder.resolve(name),
            "--bump=1000")
        .requireExit(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void itReadsTheRecordedRepository(String kind) throws IOException {
    RecordedFiles.unpack(TicksGoldenTest.RECORDED, folder);
    repo = new BackedUp(folder.resolve(kind));
    repo.runBy(earlier, "verify", "").requireExit(0);
    repo.runBy(earlier, "points", "").requireExit(0);
    assertThat(ls("latest").out()).isEqualTo(repo.ls("rev:6").requireExit(0).out());
    restoreInto("new");
    repo.verify().requireExit(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itRestoresASegmentAcrossACompactionAndOneThatNoHeadNames(boolean isEncrypted)
      throws IOException {
    encryptIf(isEncrypted);
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(2, 3);
    etcd.compact(7);
    a.write(1).step();
    assertThat(repo.files("hole-")).isEmpty();
    assertThat(repo.files("base-")).hasSize(1);
    etcd.requireShown(ls("rev:5"), 5);

    // A spool is uploaded without its head.
    Path head = repo.root.resolve("prod/a/head");
    byte[] before = Files.readAllBytes(head);
    a.write(2).step().write(1).close();
    Files.write(head, before);
    repo.runBy(earlier, "verify", "").requireExit(0);
    requireSound(etcd);
    restoreInto("new");
    assertThat(only("new").at(1011)).isEqualTo(etcd.at(11));
  }

  @Test
  void itsExpiryRespectsAPinAndLeavesTheTicks() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1, 1).close();
    repo.run("pin", "latest", "--name=kept").requireExit(0);
    for (int chain = 0; chain < 2; chain++) {
      repo.save(etcd.write(2), "a");
      repo.save(etcd.compact(etcd.revision()), "a", Due.BASE);
    }
    agent(etcd, "a").write(1).close();
    repo.runBy(earlier, "expire", "", "--keep-last=1", "--now", "--confirm").requireExit(0);
    assertThat(repo.files("base-")).hasSize(2);
    etcd.requireShown(ls("rev:5"), 5);
    etcd.requireShown(repo.ls("pin:kept").requireExit(0), 5);
    repo.runBy(earlier, "verify", "").requireExit(0);
    requireSound(etcd);
  }
}
