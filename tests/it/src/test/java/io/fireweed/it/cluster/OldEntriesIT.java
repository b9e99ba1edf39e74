package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Etcd 3.7 ends at what members of 3.4 and 3.5 write into the log. Once those have gone, whoever
/// joins is not sent it.
@Tag("cluster")
@Tag("release")
class OldEntriesIT {
  @TempDir Path temporary;

  @ParameterizedTest
  @EnumSource(names = {"OURS", "GO_3_7"})
  @ReleaseCases(2)
  void whoJoinsAfterAnOldMemberHasGoneIsNotSentItsEntries(Kind next) {
    next.programs();
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, OURS, GO_3_5))) {
      cluster.fill("a/", 1);
      cluster.leave(cluster.members().getLast());
      Eventually.within(
          Member.PATIENCE,
          () -> "members let go of old entries",
          () -> cluster.members().stream().allMatch(OldEntriesIT::letsGo));
      Member joined = cluster.join(next);
      cluster.agree();
      assertThat(joined.running().logText()).contains("received and saved database snapshot");
    }
  }

  private static boolean letsGo(Member member) {
    return member.running().logText().contains("letting go of entries that etcd 3.7 cannot read");
  }
}
