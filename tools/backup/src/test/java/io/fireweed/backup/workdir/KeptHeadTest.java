package io.fireweed.backup.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.backup.job.BackupJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class KeptHeadTest {
  @TempDir Path workDir;
  private final List<String> unreadable = new ArrayList<>();

  @Test
  void whatIsMissingOrNotOursIsNotReported() throws IOException {
    Files.createDirectory(workDir.resolve("prod-m1-0123456789ab"));
    Files.writeString(workDir.resolve("machine-id"), "m1");
    Files.writeString(
        Files.createDirectory(workDir.resolve("lost+found")).resolve("head"), "other");
    assertThat(KeptHead.all(workDir, unreadable::add)).isEmpty();
    assertThat(KeptHead.all(workDir.resolve("missing"), unreadable::add)).isEmpty();
    assertThat(unreadable).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"head", "spool/prod/m1/head", "spool-aside-1/prod/m1/head"})
  void aDamagedHeadIsReportedForItsOwnCluster(String name) throws IOException {
    Path head = workDir.resolve("prod-m1-0123456789ab").resolve(name);
    Files.createDirectories(head.getParent());
    Files.writeString(head, "torn");
    assertThat(KeptHead.allOf(workDir, "test", "m1", unreadable::add)).isEmpty();
    assertThat(unreadable).isEmpty();
    assertThat(KeptHead.allOf(workDir, "prod", "m1", unreadable::add)).isEmpty();
    assertThat(unreadable).singleElement().asString().contains(head.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"prod-m1-b-0123456789ab", "prod-m1-0123456789ab-0123456789ab"})
  void aMachineWhoseIdBeginsAlikeIsAnotherMachine(String folder) throws IOException {
    Files.writeString(Files.createDirectory(workDir.resolve(folder)).resolve("head"), "torn");
    assertThat(KeptHead.allOf(workDir, "prod", "m1", unreadable::add)).isEmpty();
    assertThat(unreadable).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".old", "-2027-01-02"})
  void aFolderThatWasSetAsideStillBelongsToItsMachine(String suffix) {
    assertThat(BackupJob.isWorkspaceOf(Path.of("prod-m1-0123456789ab" + suffix), "prod", "m1"))
        .isTrue();
  }
}
