package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Member 1 of three was forced and kept its entry 4, of term 2. Member 2 is lost.
@Tag("restore")
class ForcedTailTest {
  private final LocalDisk disk = new LocalDisk();

  @TempDir Path scratch;

  private static Entry change(long term, long index, ConfChangeType type, long id) {
    Bytes row = MemberRow.voter(new MemberId(id), List.of("http://m" + id + ":1"), "").value();
    return new Entry(
        term,
        index,
        EntryType.CONF_CHANGE,
        new ConfChange(0, type, id, row).encode(Dialect.EXPLICIT_ZEROS));
  }

  private MemberDir member(long id, long commit, Entry... tail) throws IOException {
    MemberDir place = MemberDir.of(scratch.resolve("m" + id));
    Files.createDirectories(place.snapDir());
    List<Entry> entries = new ArrayList<>();
    for (long founder = 1; founder <= 3; founder++) {
      entries.add(change(1, founder, ConfChangeType.ADD_NODE, founder));
    }
    entries.addAll(List.of(tail));
    try (WalWriter wal =
        WalWriter.create(
            disk, place.walDir(), new WalMetadata(id, 1), Dialect.EXPLICIT_ZEROS, 16 << 10)) {
      wal.save(entries, new HardState(3, 0, commit));
      wal.force();
    }
    return place;
  }

  private List<Loss> lossesIfTheThirdEndsIn(long term) throws IOException {
    MemberDir forced =
        member(
            1,
            6,
            new Entry(2, 4, EntryType.NORMAL, Bytes.EMPTY),
            change(3, 5, ConfChangeType.REMOVE_NODE, 2),
            change(3, 6, ConfChangeType.REMOVE_NODE, 3));
    MemberDir left = member(3, 3, new Entry(term, 4, EntryType.NORMAL, Bytes.EMPTY));
    Inquest inquest =
        new Salvage(disk, _ -> Bytes.EMPTY, Progress.NONE)
            .inquest(List.of(forced, left), Optional.empty());
    return SalvagePlan.decide(inquest.evidence(), UncommittedTail.ASK).losses();
  }

  @Test
  void whoWouldHaveVotedForItProvesThatNothingIsMissing() throws IOException {
    assertThat(lossesIfTheThirdEndsIn(2)).isEmpty();
  }

  @Test
  void aLaterLeadersEntryInThePlaceOfTheTailMayHaveBeenAcknowledged() throws IOException {
    assertThat(lossesIfTheThirdEndsIn(3)).containsExactly(new Loss.Forced(5));
  }
}
