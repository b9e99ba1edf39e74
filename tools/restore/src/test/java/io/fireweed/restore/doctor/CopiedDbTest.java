package io.fireweed.restore.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A db that somebody copied into a directory, beside a log that did not lead to it.
@Tag("restore")
class CopiedDbTest {
  @TempDir Path scratch;

  @Test
  void theDbOfAnotherClusterIsNamedAndSalvageAdvised() throws IOException {
    Path cluster = CrashedCluster.unpack("foreign-db-beside-own-log", scratch);
    Diagnosis diagnosis = Doctor.examine(new LocalDisk(), MemberDir.of(cluster.resolve("m2")));
    assertThat(diagnosis.complaints())
        .anySatisfy(complaint -> {
          assertThat(complaint.cause()).isEqualTo(Cause.DB_OF_ANOTHER_LOG);
          assertThat(complaint.next().orElseThrow().text()).contains("fireweed salvage");
        });
  }
}
