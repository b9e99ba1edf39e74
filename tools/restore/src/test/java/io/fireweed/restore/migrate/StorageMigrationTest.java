package io.fireweed.restore.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class StorageMigrationTest {
  private final StorageMigration migration = new StorageMigration(new LocalDisk());

  @TempDir Path scratch;

  /// A member of 3.7 that has made no raft snapshot yet: its log sets cluster version 3.7.
  private MemberDir young() {
    Fixtures.copyFile("v37-auth/db", scratch.resolve("m/member/snap/db"));
    String segment = "0000000000000000-0000000000000000.wal";
    Fixtures.copyFile("v37-auth/" + segment, scratch.resolve("m/member/wal").resolve(segment));
    return MemberDir.of(scratch.resolve("m"));
  }

  @Test
  void aDirectoryOnWhichTheTargetPanicsIsNeverMadeEvenByForce() throws IOException {
    MemberDir young = young();
    byte[] before = Files.readAllBytes(young.db());
    for (EtcdRelease target : new EtcdRelease[] {EtcdRelease.V3_5, EtcdRelease.V3_6}) {
      String told = "etcd " + target.label() + " panics on this directory: the log sets cluster";
      assertThatThrownBy(() -> migration.migrate(young, target))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining(told);
      assertThatThrownBy(() -> migration.force(young, target))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining(told);
    }
    assertThat(Files.readAllBytes(young.db())).isEqualTo(before);
    assertThat(migration.migrate(young, EtcdRelease.V3_7).after())
        .isEqualTo(EtcdRelease.V3_7.version());
  }
}
