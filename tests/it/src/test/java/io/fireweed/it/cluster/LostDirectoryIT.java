package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member of ours whose directory is gone has forgotten its votes: it is not let back, whatever
/// it is told of the cluster, until it comes as a new member.
@Tag("cluster")
@Tag("release")
class LostDirectoryIT {
  @TempDir Path temporary;

  @ParameterizedTest
  @ValueSource(strings = {"OURS", "GO_FROM_3_5"})
  @ReleaseCases(1)
  void aMemberWithoutItsDirectoryComesBackUnderANewIdOnly(@Kind.Named Kind others)
      throws IOException {
    try (Cluster cluster = Cluster.found(temporary, List.of(others, others, Kind.OURS))) {
      cluster.fill("k", 100);
      Member lost = cluster.members().getLast();
      String id = cluster.idOf(lost);
      lost.kill();
      new LocalDisk().deleteTree(lost.directory());

      for (String state : List.of("new", "existing")) {
        lost.start(cluster.present(), state);
        cluster.awaitEnd(lost);
        assertThat(lost.lastWords())
            .contains(
                "member " + id + " has already been bootstrapped", "etcdctl member remove " + id);
        assertThat(lost.directory()).doesNotExist();
      }

      cluster.insist("member", "remove", id);
      cluster.insist("member", "add", lost.name(), "--peer-urls=" + lost.place().peerUrl());
      cluster.startAdded(lost);
      assertThat(cluster.agree()).isPositive();
      assertThat(cluster.idOf(lost)).isNotEqualTo(id);
    }
  }

  /// After a power cut all machines start at once, and nobody answers the one whose disk is lost.
  @Test
  void whoBeganBeforeTheOthersCouldAnswerGivesNoVote() throws IOException {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS, Kind.OURS, Kind.OURS))) {
      cluster.fill("k", 100);
      String id = cluster.idOf(cluster.members().getLast());
      cluster.members().forEach(Member::kill);
      Member lost = cluster.members().getLast();
      new LocalDisk().deleteTree(lost.directory());
      int before = lost.running().logText().length();
      lost.start(cluster.present(), "new");
      Eventually.within(
          Member.PATIENCE,
          () -> "a new log\n" + lost.lastWords(),
          () -> lost.running().logText().indexOf("serving peer traffic", before) > 0);

      Member candidate = cluster.members().getFirst();
      int logged = candidate.running().logText().length();
      candidate.restart();
      cluster.awaitEnd(lost);
      assertThat(lost.lastWords())
          .contains(
              "member " + id + " has already been bootstrapped", "delete " + lost.directory());
      assertThat(candidate.running().logText().substring(logged)).doesNotContain("became leader");
      lost.restart();
      cluster.awaitEnd(lost);
      cluster.members().get(1).restart();
      cluster.members().get(1).awaitReady();
      candidate.awaitReady();
    }
  }

  /// By then the others know it, and have more than the founding, which is all it began with.
  @Test
  void aFounderThatLedIsNotTakenForOneThatCameBack() {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS, Kind.OURS, Kind.OURS))) {
      cluster.fill("k", 10);
      Member first = cluster.awaitLeader();
      first.freeze();
      Member other = cluster.members().get(cluster.members().getFirst() == first ? 1 : 0);
      Eventually.within(
          Member.PATIENCE,
          () -> "another leader\n" + other.lastWords(),
          () -> other.running().etcdctl("put", "k0", "new").exitCode() == 0);
      first.thaw();
      assertThat(cluster.agree()).isGreaterThanOrEqualTo(12);
    }
  }

  /// Who leads by then is on no list that the founder has, and tells it of more than the founding.
  @Test
  void aFounderMayBeginWhenOthersHaveChanged() {
    Cluster.Incomplete incomplete =
        Cluster.foundWithoutLast(
            temporary, List.of(Kind.OURS, Kind.OURS, Kind.OURS), "--strict-reconfig-check=false");
    try (Cluster cluster = incomplete.cluster()) {
      Member joined = cluster.place(Kind.OURS);
      cluster.insist("member", "add", joined.name(), "--peer-urls=" + joined.place().peerUrl());
      joined.start(incomplete.with(joined), "existing");
      cluster.awaitReady();
      cluster.insist("move-leader", cluster.idOf(joined));
      cluster.fill("k", 10);
      incomplete.complete();
      assertThat(cluster.agree()).isGreaterThanOrEqualTo(11);
    }
  }

  @Test
  void aRestoredMemberNamesTheOldOneThatStillRuns() throws IOException {
    try (Cluster cluster =
        Cluster.found(temporary, List.of(Kind.GO_3_4, Kind.GO_3_4, Kind.GO_3_4))) {
      cluster.fill("k", 20);
      Member old = cluster.members().getFirst();
      Member restored = cluster.members().getLast();
      String snapshot = temporary.resolve("saved.db").toString();
      old.running().etcdctl("snapshot", "save", snapshot).requireSuccess();
      cluster.members().subList(1, 3).forEach(Member::kill);
      new LocalDisk().deleteTree(restored.directory());
      old.running()
          .etcdctl(
              "snapshot",
              "restore",
              snapshot,
              "--name=" + restored.name(),
              "--data-dir=" + restored.directory(),
              "--initial-cluster=" + cluster.present().initialCluster(),
              "--initial-cluster-token=" + cluster.present().token(),
              "--initial-advertise-peer-urls=" + restored.place().peerUrl())
          .requireSuccess();
      restored.become(Kind.OURS);
      restored.restart();
      cluster.awaitEnd(restored);
      assertThat(restored.lastWords())
          .contains("keep this directory", old.place().peerUrl())
          .doesNotContain("just made");
    }
  }
}
