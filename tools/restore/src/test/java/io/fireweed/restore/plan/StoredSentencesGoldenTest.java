package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.UncommittedTail;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The words in reports and recovery points of format 1, which machines of all releases must share.
@Tag("restore")
class StoredSentencesGoldenTest {
  private static final ObjectName BASE =
      ObjectName.parse("base-000000000001-000000000001-0-0-a-" + "0".repeat(32) + ".zst")
          .orElseThrow();
  private static final Candidate CANDIDATE =
      new Candidate(9, BASE, BASE, Optional.empty(), new LogPosition(2, 12), List.of());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "its directory, at revision 9, contradicts the backups",
        "its directory is of another cluster, 7",
        "/var/lib/etcd.bak has later revisions, and is not used"
      })
  void theseDoubtsRemainBesideAQuorumOfLogs(String doubt) {
    RecoveryPoint recoveryPoint = besideAQuorum(doubt);

    assertThat(recoveryPoint.candidate().losses()).containsExactly("c: " + doubt);
    assertThat(StoredSentences.hasLossOf(recoveryPoint, "c")).isTrue();
    assertThat(StoredSentences.hasLossOf(recoveryPoint, "a")).isFalse();
  }

  @Test
  void otherDoubtsDoNot() {
    assertThat(besideAQuorum("its directory is too damaged to be read alone").candidate().losses())
        .isEmpty();
  }

  @Test
  void thePhrasesThatAreSearchedInStoredReportsKeepTheirWords() {
    assertThat(
            List.of(
                StoredSentences.CONTRADICTION,
                StoredSentences.OTHER_CLUSTER,
                StoredSentences.UNUSED,
                StoredSentences.keptAs(Path.of("/old"), "revision 9")))
        .containsExactly(
            "contradicts the backups",
            "is of another cluster",
            "has later revisions, and is not used",
            "kept as /old, revision 9");
    assertThat(StoredSentences.isOfKeptDirectory(report("a", "kept as /old, revision 9"))).isTrue();
    assertThat(StoredSentences.isOfKeptDirectory(report("a", "revision 9"))).isFalse();
  }

  @Test
  void lossesInTheDigestOfARecoveryPointKeepTheirWords() {
    String reported = StoredSentences.reportedEarlier("b", 9, "8a0c");

    assertThat(
            List.of(
                StoredSentences.writesOfOtherCluster(9),
                StoredSentences.divergedWrites("a", 7, 9),
                StoredSentences.unconfirmedWrites("a"),
                StoredSentences.changedUsers("a"),
                StoredSentences.beyondThisPlan(reported, 7),
                StoredSentences.overwritten(reported)))
        .containsExactly(
            "what another cluster wrote up to revision 9 is only in its old directory",
            "it has committed other writes than a from revision 7 to 9, as after --force-new-cluster; they are only in its old directory",
            "its log ends with writes that a lacks since --force-new-cluster; they may have been acknowledged, and are only in its old directory",
            "it has changes of users or roles that a lacks, as after --force-new-cluster; they are only in its old directory",
            "the disk of b has reported revision 9 to plan 8a0c, and this one has 7",
            "the disk of b has reported revision 9 to plan 8a0c, and the cluster has gone on with other writes");
  }

  /// A plan with `--at` stores what its point lacks, and another machine reads it back.
  @Test
  void aStoredLossOfUsersIsNoLossOfRevisions() {
    assertThat(
            StoredSentences.mayConcernRevisions(
                List.of(
                    "users or roles changed after revision 7, and no base with that change can be read")))
        .isFalse();
    assertThat(
            StoredSentences.mayConcernRevisions(
                List.of("the cluster reached revision 9, but only 7 can be restored")))
        .isTrue();
  }

  private static RecoveryPoint besideAQuorum(String doubt) {
    return RecoveryPoint.of(
        new TreeMap<>(
            Map.of("a", report("a", ""), "b", report("b", ""), "c", report("c", "", doubt))),
        3,
        List.of("a", "b", "c"),
        UncommittedTail.KEEP);
  }

  private static Report report(String member, String disk, String... doubts) {
    return new Report(
        Optional.of(member),
        disk,
        12,
        CANDIDATE,
        CANDIDATE,
        Optional.of(member).filter(_ -> doubts.length == 0),
        List.of(doubts),
        EtcdRelease.V3_4,
        10,
        new Trace(1, List.of(), Map.of(), Traits.NONE));
  }
}
