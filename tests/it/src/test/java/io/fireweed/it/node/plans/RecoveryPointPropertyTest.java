package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.ObjectName;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.restore.plan.Candidate;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.Trace;
import io.fireweed.restore.plan.Traits;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.UncommittedTail;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The point, from the disks that random raft histories leave. Each entry is one revision, and is
/// told from others at its index by its term.
@Tag("recovery")
@Tag("gate")
class RecoveryPointPropertyTest {
  private static final ObjectName OBJECT =
      ObjectName.parse("base-000000000001-000000000001-0-0-a-" + "0".repeat(32) + ".zst")
          .orElseThrow();

  private static final class Voter {
    List<Long> log = new ArrayList<>();
    int commit;
  }

  @Test
  void noAcknowledgedWriteOfASurvivingDiskIsLost() {
    SeededRandom.check(
        3000,
        random -> {
          List<Voter> voters =
              Stream.generate(Voter::new)
                  .limit(random.nextInt(1, 6))
                  .collect(Collectors.toCollection(ArrayList::new));
          List<Long> acknowledged = live(voters, random);
          Collections.shuffle(voters, random);
          List<Voter> left = voters.subList(0, 1 + random.nextInt(voters.size()));
          SortedMap<String, Report> reports = new TreeMap<>();
          for (Voter voter : left) {
            String name = Integer.toString(reports.size());
            reports.put(
                name, report(voter, Optional.of(name).filter(_ -> random.nextInt(4) > 0), 1));
          }
          long witnessCount =
              reports.values().stream().filter(report -> report.witness().isPresent()).count();
          int known = left.stream().mapToInt(voter -> voter.commit).max().orElseThrow();
          for (UncommittedTail wish : List.of(UncommittedTail.KEEP, UncommittedTail.DROP)) {
            RecoveryPoint recoveryPoint =
                RecoveryPoint.of(reports, voters.size(), List.of("0"), wish);
            List<Long> taken =
                left.get(Integer.parseInt(recoveryPoint.source()))
                    .log
                    .subList(0, (int) recoveryPoint.candidate().revision());
            assertThat(shared(taken, acknowledged)).isGreaterThanOrEqualTo(known);
            left.forEach(
                voter -> assertThat(recoveryPoint.startRevision()).isGreaterThan(voter.log.size()));
            if (witnessCount > voters.size() / 2) {
              assertThat(shared(taken, acknowledged)).isEqualTo(acknowledged.size());
              assertThat(recoveryPoint.candidate().losses()).isEmpty();
            } else {
              assertThat(recoveryPoint.candidate().losses())
                  .hasSize(left.size() - (int) witnessCount);
              if (wish == UncommittedTail.DROP) {
                assertThat(taken).hasSize(known);
              } else {
                left.forEach(voter ->
                    assertThat(shared(taken, acknowledged))
                        .isGreaterThanOrEqualTo(shared(voter.log, acknowledged)));
              }
            }
          }
        });
  }

  @Test
  void writesOfTheClusterThatIsNotTakenAreToldAsMissing() {
    Voter old = new Voter();
    old.log = List.of(9L);
    Voter newer = new Voter();
    newer.log = List.of(2L, 2L);
    newer.commit = 2;
    RecoveryPoint recoveryPoint =
        RecoveryPoint.of(
            new TreeMap<>(
                Map.of(
                    "a",
                    report(old, Optional.of("a"), 1),
                    "b",
                    report(newer, Optional.of("b"), 2))),
            3,
            List.of("a"),
            UncommittedTail.KEEP);
    assertThat(recoveryPoint.source()).isEqualTo("b");
    assertThat(recoveryPoint.candidate().losses()).singleElement().asString().startsWith("a: ");
  }

  @Test
  void aQuorumOfLogsMakesUpForADamagedDiskButNotForOneOfAnotherCluster() {
    assertThat(lossesBesideAQuorum("its directory is too damaged to be read alone")).isEmpty();
    assertThat(lossesBesideAQuorum("its directory " + StoredSentences.OTHER_CLUSTER + ", 7"))
        .containsExactly("c: its directory is of another cluster, 7");
  }

  private static List<String> lossesBesideAQuorum(String doubt) {
    Voter voter = new Voter();
    voter.log = List.of(1L, 1L);
    voter.commit = 2;
    SortedMap<String, Report> reports = new TreeMap<>();
    List.of("a", "b").forEach(name -> reports.put(name, report(voter, Optional.of(name), 1)));
    reports.put("c", report(voter, Optional.empty(), 1).told("", List.of(doubt)));
    return RecoveryPoint.of(reports, 3, List.of("a", "b", "c"), UncommittedTail.KEEP)
        .candidate()
        .losses();
  }

  /// Each leader commits its first entry, and reaches fewer voters from then on. {@return the
  /// committed log}
  private static List<Long> live(List<Voter> voters, Random random) {
    List<Long> committed = List.of();
    int quorum = voters.size() / 2 + 1;
    for (long term = 1; term <= 4; term++) {
      Collections.shuffle(voters, random);
      voters
          .subList(0, quorum)
          .sort(Comparator.comparing((Voter voter) -> end(voter.log)).reversed());
      List<Long> log = new ArrayList<>(voters.getFirst().log);
      for (int reached = random.nextInt(quorum, voters.size() + 1);
          reached > 0;
          reached -= random.nextInt(3)) {
        log.add(term);
        committed = reached >= quorum ? List.copyOf(log) : committed;
        for (Voter voter : voters.subList(0, reached)) {
          voter.log = List.copyOf(log);
          voter.commit = random.nextInt(voter.commit, committed.size() + 1);
        }
      }
    }
    return committed;
  }

  /// @param witness nothing if the log is lost, and a db without a term is left
  private static Report report(Voter voter, Optional<String> witness, long cluster) {
    voter.log = witness.isPresent() ? voter.log : voter.log.subList(0, voter.commit);
    IntFunction<Candidate> upTo =
        size ->
            new Candidate(
                size,
                OBJECT,
                OBJECT,
                Optional.of(OBJECT),
                witness.isPresent() ? end(voter.log.subList(0, size)) : new LogPosition(0, size),
                List.of());
    Map<Long, String> digests = new HashMap<>();
    for (int revision = Math.max(1, voter.commit); revision <= voter.log.size(); revision++) {
      digests.put((long) revision, voter.log.get(revision - 1).toString());
    }
    return new Report(
        witness,
        "",
        voter.log.size(),
        upTo.apply(voter.commit),
        upTo.apply(voter.log.size()),
        witness,
        witness.isPresent() ? List.of() : List.of("no log"),
        EtcdRelease.V3_4,
        voter.log.size() + 1,
        new Trace(cluster, List.of(), digests, Traits.NONE));
  }

  private static LogPosition end(List<Long> log) {
    return log.isEmpty() ? LogPosition.START : new LogPosition(log.getLast(), log.size());
  }

  private static int shared(List<Long> one, List<Long> other) {
    int first = Arrays.mismatch(one.toArray(), other.toArray());
    return first < 0 ? one.size() : first;
  }
}
