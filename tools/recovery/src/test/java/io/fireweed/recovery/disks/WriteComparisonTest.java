package io.fireweed.recovery.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.rows.Ancestry;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.restore.plan.Peer;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Whether a directory holds writes that a target lacks, on plain values.
@Tag("recovery")
class WriteComparisonTest {
  private static final Gap RESTORED = new Gap(9, 100, "the cluster was restored from revision 9");

  @Test
  void aGapIncludesNeitherOfItsEnds() {
    assertThat(lostAmong(List.of(RESTORED), 8, 9, 10, 99, 100, 101)).containsExactly(10L, 99L);
  }

  @Test
  void aTargetWithoutGapsLacksNoRevision() {
    assertThat(lostAmong(List.of(), 0, 1, 1_000_000)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1", "9", "10", "50", "99", "100", "200"})
  void theRevisionAtWhichAClusterBeganIsNoWrite(long start) {
    long[] revisions = LongStream.rangeClosed(0, 210).toArray();

    assertThat(lostAmong(RESTORED.without(start), revisions))
        .isEqualTo(LongStream.range(10, 100).filter(one -> one != start).boxed().toList());
  }

  @Test
  void theFirstGapThatFitsGivesTheWords() {
    List<Gap> gaps = List.of(RESTORED, Gap.above(5, "came too late"));

    assertThat(WriteComparison.byRevision(13, gaps).map(loss -> loss.describe("the point")))
        .contains("is at revision 13, and the cluster was restored from revision 9");
    assertThat(WriteComparison.byRevision(100, gaps).map(loss -> loss.describe("the point")))
        .contains("is at revision 100, and came too late");
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          CONTAINED,              ,
          AHEAD,           AHEAD,   AHEAD
          DIFFERS,         DIFFERS, DIFFERS
          HAS_OTHER_USERS, USERS,   USERS
          USERS_UNSHOWN,          ,
          UNSHOWN,                ,
          KEYS_GONE,              , KEYS_GONE
          """)
  void onlyAConflictIsALossUnlessTheTargetMayBeForced(
      Ancestry committed, DiskLoss.@Nullable Kind inCluster, DiskLoss.@Nullable Kind inDirectory) {
    assertThat(WriteComparison.withCluster(committed)).isEqualTo(Optional.ofNullable(inCluster));
    assertThat(WriteComparison.withDirectory(committed))
        .isEqualTo(Optional.ofNullable(inDirectory));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          CONTAINED,       AHEAD,           LOGGED
          CONTAINED,       DIFFERS,         LOGGED
          CONTAINED,       HAS_OTHER_USERS, LOGGED
          CONTAINED,       ,                DAMAGED
          UNSHOWN,         UNSHOWN,         COMPACTED
          KEYS_GONE,       KEYS_GONE,       COMPACTED
          USERS_UNSHOWN,   USERS_UNSHOWN,   USERS_CHANGED
          AHEAD,           AHEAD,           AHEAD
          DIFFERS,         ,                DIFFERS
          HAS_OTHER_USERS, UNSHOWN,         USERS
          """)
  void afterAForcedStartEveryDoubtIsALoss(
      Ancestry committed, @Nullable Ancestry whole, DiskLoss.Kind loss) {
    assertThat(WriteComparison.withForced(committed, Optional.ofNullable(whole))).contains(loss);
  }

  @ParameterizedTest
  @EnumSource
  void aForcedTargetThatHasTheWholeLogLacksNothing(Ancestry committed) {
    assertThat(WriteComparison.withForced(committed, Optional.of(Ancestry.CONTAINED))).isEmpty();
  }

  @Test
  void aClusterMayBeForcedIfItHasKeptAtMostOneOfSeveralVoters() {
    assertThat(WriteComparison.mayBeForced(voters(1, 2, 3), voters(1))).isTrue();
    assertThat(WriteComparison.mayBeForced(voters(1, 2, 3), voters(1, 4, 5))).isTrue();
    assertThat(WriteComparison.mayBeForced(voters(1, 2, 3), voters(1, 2, 5))).isFalse();
    assertThat(WriteComparison.mayBeForced(voters(1), voters(4))).isFalse();
  }

  @Test
  void withoutItsVotersADirectorySuspectsOnlyAClusterOfOneOtherMember() {
    Optional<WalMetadata> own = Optional.of(new WalMetadata(1, 77));

    assertThat(WriteComparison.mayBeForced(own, List.of(), voters(2))).isTrue();
    assertThat(WriteComparison.mayBeForced(Optional.empty(), List.of(), voters(1))).isTrue();
    assertThat(WriteComparison.mayBeForced(own, List.of(), voters(1))).isFalse();
    assertThat(WriteComparison.mayBeForced(own, List.of(), voters(2, 3))).isFalse();
  }

  private static List<Long> lostAmong(List<Gap> gaps, long... revisions) {
    return LongStream.of(revisions)
        .filter(revision -> WriteComparison.byRevision(revision, gaps).isPresent())
        .boxed()
        .toList();
  }

  private static List<Peer> voters(long... ids) {
    return LongStream.of(ids).mapToObj(id -> new Peer("m" + id, id, List.of(), List.of())).toList();
  }
}
