package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Directories where they do not belong, as they come about when somebody restores machines by hand
/// at night.
@Tag("cluster")
@Tag("release")
class MisplacedDirectoryIT {
  @TempDir Path temporary;

  @Test
  void aDirectoryIsNotStartedAtAnotherMembersAddress() throws IOException {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS, Kind.OURS, Kind.OURS))) {
      cluster.fill("k", 50);
      Member second = cluster.members().get(1);
      Member third = cluster.members().get(2);
      String strayed = cluster.idOf(second);
      second.kill();
      third.kill();
      Path aside = temporary.resolve("aside");
      Files.move(third.directory(), aside);
      Files.move(second.directory(), third.directory());

      third.restart();
      cluster.awaitEnd(third);
      assertThat(third.lastWords())
          .contains("found that of member " + strayed, third.place().peerUrl(), "member remove");

      Files.move(third.directory(), second.directory());
      Files.move(aside, third.directory());
      second.restart();
      third.restart();
      assertThat(cluster.agree()).isPositive();
    }
  }

  /// As on the first machine of a Kubernetes cluster, whose etcd is told of itself alone.
  @ParameterizedTest
  @ValueSource(strings = {"OURS", "GO_FROM_3_5"})
  @ReleaseCases(1)
  void whoHasLostItsDirectoryFoundsNoClusterWhereTheOldOneIsExpected(@Kind.Named Kind others)
      throws IOException {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS, others, others))) {
      cluster.fill("k", 50);
      Member lost = cluster.members().getFirst();
      lost.kill();
      new LocalDisk().deleteTree(lost.directory());

      for (int start = 0; start < 2; start++) {
        lost.start(new ClusterPlan(cluster.present().token(), List.of(lost.place())), "new");
        cluster.awaitEnd(lost);
        assertThat(lost.lastWords()).contains("has a member at its address", "member remove");
      }
    }
  }
}
