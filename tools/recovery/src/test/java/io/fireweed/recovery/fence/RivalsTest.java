package io.fireweed.recovery.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.probe.PeerProbe.MemberRevision;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class RivalsTest {
  private static final long SOURCE = 0xa;
  private static final long RESTORED = 0xb;
  private static final long OTHER = 0xc;

  /// @param reached where the backups ended when the restore ran
  private static RestoreRecord restore(long cluster, long revision, long reached, long start) {
    return new RestoreRecord(
        "history",
        revision,
        start,
        cluster,
        Instant.EPOCH,
        List.of(),
        Map.of(),
        reached,
        0,
        List.of(),
        new Position(revision, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY),
        List.of(),
        Bytes.EMPTY,
        "",
        Bytes.EMPTY);
  }

  private static List<MemberRevision> member(long cluster, long revision) {
    return List.of(new MemberRevision(cluster, Endpoint.parse("http://m1:2379"), revision));
  }

  @ParameterizedTest
  @CsvSource({"1, false", "9, false", "10, true", "11, true"})
  void aQuorumCountsOnceItHasReachedTheRestoredRevision(long revision, boolean counts) {
    assertThat(
            Rivals.findServing(member(OTHER, revision), restore(RESTORED, 10, 20, 1000))
                .isPresent())
        .isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({"10, 10, false", "10, 11, true", "9, 11, false"})
  void theSourceCountsIfItHasGoneBeyondARestoreOfTheNewestPoint(
      long restored, long revision, boolean counts) {
    RestoreRecord restore = restore(RESTORED, restored, 10, 1000);

    assertThat(
            Rivals.findAhead(member(SOURCE, revision), restore, List.of(SOURCE), List.of())
                .isPresent())
        .isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({"12, 500, false", "12, 501, true", "13, 501, false"})
  void anotherRestoredClusterCountsOnceItHasTakenAWrite(
      long cluster, long revision, boolean counts) {
    RestoreRecord restore = restore(RESTORED, 10, 10, 1000);
    List<RestoreRecord> earlier = List.of(restore(OTHER, 10, 10, 500));

    assertThat(
            Rivals.findAhead(member(cluster, revision), restore, List.of(SOURCE), earlier)
                .isPresent())
        .isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({
    "12, 500, false, false",
    "12, 501, false, true",
    "12, 501, true, false",
    "13, 1, false, false",
    "13, 2, false, true"
  })
  void anUnknownClusterCountsOnceItHasTakenAWrite(
      long cluster, long revision, boolean isCovered, boolean counts) {
    List<RestoreRecord> restores =
        List.of(restore(OTHER, 10, 10, 900), restore(OTHER, 10, 10, 500));

    assertThat(
            Rivals.findLater(member(cluster, revision), _ -> isCovered, restores)
                .map(Finding::code))
        .isEqualTo(counts ? Optional.of(Code.TWO_CLUSTERS) : Optional.empty());
  }
}
