package io.fireweed.backup.check.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A conflict that an earlier run has stored must outlast an upgrade.
@Tag("backup")
class StoredConflictsGoldenTest {
  private static final String OTHER = "00000000000000bb";

  @TempDir Path folder;

  @Test
  void aConflictIsKeptWithItsCodeAndHistories() throws IOException {
    NameConflict conflict =
        new NameConflict(
            new Finding(Code.SEVERAL_HISTORIES, "text", "first\nhint: second"), List.of(OTHER));
    try (Workspace workspace = new Workspace(folder)) {
      conflict.keep(workspace);
      assertThat(workspace.find("conflict")).contains(Bytes.ofUtf8("several-histories " + OTHER));
      assertThat(workspace.find("look-again")).contains(Bytes.ofUtf8("text\nfirst\nhint: second"));
      assertThat(NameConflict.find(workspace)).contains(conflict);
      workspace.keep("look-again", Bytes.ofLong(1));
      assertThat(NameConflict.find(workspace)).isEmpty();
    }
  }

  @Test
  void theConflictOfAnEarlierReleaseIsRead() throws IOException {
    try (Workspace workspace = new Workspace(folder)) {
      workspace.keep(
          "look-again",
          Bytes.ofUtf8(
              "expected one cluster under this name, found this one in history 00000000000000aa, and in history 00000000000000bb another; both are kept\nstop one"));
      NameConflict conflict = NameConflict.find(workspace).orElseThrow();
      assertThat(conflict.finding().code()).isEqualTo(Code.SEVERAL_HISTORIES);
      assertThat(conflict.histories()).contains(OTHER);
    }
  }

  @Test
  void theAlarmOfAnEarlierReleaseCountsForItsOwnRevisionOnly() {
    Head own =
        Head.begin("00000000000000aa", 1)
            .withAlarms(
                Alarm.Kind.RIVAL,
                List.of(
                    "expected the cluster of history 00000000000000bb up to revision 41 of the other repository, found another; it may have been wiped, or put back from old copies"));
    assertThat(LegacyAlarmTexts.isContradictedBy(otherAt(41), own)).isTrue();
    assertThat(LegacyAlarmTexts.isContradictedBy(otherAt(4), own)).isFalse();
  }

  private static Head otherAt(long revision) {
    Bytes digest = Bytes.of(new byte[32]);
    ObjectName name =
        ObjectName.parse("base-000000000001-%012d-1-0-00000000-%032d.zst".formatted(revision, 0))
            .orElseThrow();
    Label base =
        new Position(revision, digest, digest, digest)
            .into(Label.of(ObjectKind.BASE, 1, revision, 1, Instant.EPOCH));
    return Head.begin(OTHER, 1).after(name, base.with("member", 1).with("accounts", "none"));
  }
}
