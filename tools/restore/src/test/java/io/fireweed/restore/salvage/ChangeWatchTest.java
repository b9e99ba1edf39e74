package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.wal.RecordPlace;
import io.fireweed.format.wal.WalRecord;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// From when on the voters after a change are the only ones who can have committed an entry.
@Tag("restore")
class ChangeWatchTest {
  private static final RecordPlace PLACE = new RecordPlace(Path.of("wal"), 0);

  private final ChangeWatch watch = new ChangeWatch();

  private void entry(long index, EntryType type) {
    watch.accept(new WalRecord.EntryRecord(PLACE, 0, 2, index, type, 0, 0));
  }

  private void committed(long index) {
    watch.accept(new WalRecord.StateRecord(PLACE, 0, new HardState(2, 1, index)));
  }

  @Test
  void whatWasOnItsWayWhenAChangeWasCommittedMayBeOfTheVotersBefore() {
    entry(10, EntryType.CONF_CHANGE);
    entry(11, EntryType.NORMAL);
    committed(9);
    entry(12, EntryType.NORMAL);
    committed(11);
    entry(13, EntryType.NORMAL);
    entry(14, EntryType.NORMAL);
    committed(12);
    entry(15, EntryType.NORMAL);
    assertThat(watch.changes()).containsExactly(new ChangeWatch.Change(10, Long.MAX_VALUE));
    committed(13);
    entry(16, EntryType.NORMAL);
    entry(17, EntryType.NORMAL);
    assertThat(watch.changes()).containsExactly(new ChangeWatch.Change(10, 16));
  }

  @Test
  void aChangeThatIsNotKnownToBeCommittedIsNeverInForce() {
    entry(10, EntryType.CONF_CHANGE);
    entry(11, EntryType.NORMAL);
    committed(9);
    entry(12, EntryType.NORMAL);
    assertThat(watch.changes()).containsExactly(new ChangeWatch.Change(10, Long.MAX_VALUE));
  }
}
