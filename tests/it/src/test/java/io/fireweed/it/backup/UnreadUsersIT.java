package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Users are known only as of a run. A point far from any is not called whole.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class UnreadUsersIT {
  @TempDir Path folder;

  @Test
  void expiryDoesNotGiveATimeTheUsersOfARetiredMachine() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver retired = new Saver(folder, site.urls());
      retired.id = "retired";
      site.etcdctl("user add fired:x");
      retired.backup();
      site.etcdctl("user delete fired");
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      String time = "@" + Instant.now();
      saver.whenBaseIsDue().backup();
      saver.restore(time).requireSuccess();

      saver.read("expire", "", "--keep-last", "1", "--now", "--confirm").requireSuccess();

      assertThat(saver.restore(time).requireExit(3).err()).contains("users or roles changed");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTimeInAPauseOfTheRunsIsWholeOnlyIfNoUserChangedInIt(boolean isIdle) throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.etcdctl("user add fired:x");
      saver.ahead = Duration.ofHours(-4);
      saver.backup();
      saver.ahead = Duration.ofHours(-2);
      saver.backup();
      site.etcdctl("user delete fired");
      if (!isIdle) {
        site.client().put("a", "1");
      }
      saver.ahead = Duration.ZERO;
      saver.backup();

      saver.restore("@3h ago").requireSuccess();
      assertThat(saver.restore("@1h ago").requireExit(3).err()).contains("users or roles changed");
    }
  }

  @Test
  void nowHasWhatAClockThatIsAheadHasSaved() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      site.client().put("a", "1");
      saver.ahead = Duration.ofMinutes(30);
      saver.backup();

      assertThat(saver.restore("@now").requireSuccess().err()).contains("revision 2");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunThatIsAskedForALoginShowsThatUsersHaveChanged(boolean isRootSaved) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      site.etcdctl("user add root:x");
      if (isRootSaved) {
        saver.backup();
      }
      site.etcdctl("auth enable");
      assertThatThrownBy(saver::backup).hasMessageContaining("user name is empty");

      assertThat(saver.restore("@latest").requireExit(3).err()).contains("asked for a login");
      saver.read("points", "", "--max-age", "1h").requireExit(3);

      site.etcdctl("auth disable --user root:x");
      saver.backup();
      saver.restore("@latest").requireSuccess();
    }
  }
}
