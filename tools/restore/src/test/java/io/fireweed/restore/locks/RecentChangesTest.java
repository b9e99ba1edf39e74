package io.fireweed.restore.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("restore")
class RecentChangesTest {
  private static final long LIMIT = RecentChanges.MAX_REREAD_BYTES;

  /// The point is revision 10. Segments of these sizes end at 20, 30 and so on, and the first
  /// search ran after the second of them.
  private static long start(long... sizesBytes) {
    NavigableMap<ObjectName, Long> objects = new TreeMap<>(ObjectName.ORDER);
    long to = 10;
    for (long sizeBytes : sizesBytes) {
      to += 10;
      objects.put(
          new ObjectName(
              "s" + to, ObjectKind.SEGMENT, to - 10, to, to, Optional.of(Instant.ofEpochMilli(to))),
          sizeBytes);
    }
    Folder folder = new Folder("", "a", objects, Optional.empty(), Optional.empty());
    return RecentChanges.start(List.of(folder), 10, to, Instant.ofEpochMilli(35));
  }

  @Test
  void segmentsFromBeforeTheFirstSearchAreReadUpToALimit() {
    assertThat(start(1, LIMIT - 2)).isEqualTo(10);
    assertThat(start(1, LIMIT - 1)).isEqualTo(10);
    assertThat(start(1, LIMIT)).isEqualTo(20);
  }

  @Test
  void laterSegmentsAreReadWhateverTheirSize() {
    assertThat(start(1, 1, LIMIT * 2)).isEqualTo(10);
    assertThat(start(1, LIMIT * 2, LIMIT * 2)).isEqualTo(30);
  }
}
