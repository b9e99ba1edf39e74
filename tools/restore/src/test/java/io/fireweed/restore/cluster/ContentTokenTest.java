package io.fireweed.restore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which ids a restored cluster gets when nobody gives a token.
@Tag("restore")
class ContentTokenTest {
  private static final String MEMBERS = "m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380";

  @TempDir Path scratch;
  private Path snapshot;
  private int restores;

  @BeforeEach
  void expand() {
    snapshot = Fixtures.copyFile("v34-snapshot.db", scratch.resolve("backup.db"));
  }

  private NewCluster restore(Path file, MembersFile members) throws IOException {
    RestorePlan plan =
        RestorePlan.ofAll(file, members, scratch.resolve("r" + restores++), Proof.STRUCTURE);
    RestorePreview preview = new Restore(new LocalDisk(), Progress.NONE).preview(plan);
    RestoreOutcome outcome = new Restore(new LocalDisk(), Progress.NONE).execute(plan);
    RestorePlan done = ((RestoreOutcome.Restored) outcome).report().plan();
    assertThat(done).as("what was done is what was planned").isEqualTo(preview.plan());
    return done.cluster();
  }

  @Test
  void callsOnSeveralMachinesAgree() throws IOException {
    byte[] bytes = Files.readAllBytes(snapshot);
    Path other = Files.write(scratch.resolve("other.db"), Arrays.copyOf(bytes, bytes.length - 32));
    NewCluster first = restore(snapshot, MembersFile.ofPairs(MEMBERS));
    assertThat(restore(other, MembersFile.ofPairs(MEMBERS))).isEqualTo(first);
    String otherOrder = "m2=http://10.0.0.2:2380,m1=http://10.0.0.1:2380";
    assertThat(restore(snapshot, MembersFile.ofPairs(otherOrder))).isEqualTo(first);
  }

  @Test
  void otherContentAndOtherAddressesGiveOtherIds() throws IOException {
    NewCluster first = restore(snapshot, MembersFile.ofPairs(MEMBERS));
    Path later = Fixtures.copyFile("v34-tombstone/db", scratch.resolve("later.db"));
    assertThat(restore(later, MembersFile.ofPairs(MEMBERS)).id()).isNotEqualTo(first.id());
    String elsewhere = MEMBERS.replace("10.0.0.2", "10.0.0.3");
    assertThat(restore(snapshot, MembersFile.ofPairs(elsewhere)).token())
        .isNotEqualTo(first.token());
  }

  @Test
  void aClusterRestoredFromARestoredOneHasOtherIdsToo() throws IOException {
    NewCluster first = restore(snapshot, MembersFile.ofPairs(MEMBERS));
    Path db = MemberDir.of(scratch.resolve("r0/m1")).db();
    NewCluster second = restore(db, MembersFile.ofPairs(MEMBERS));
    assertThat(second.members()).doesNotContainAnyElementsOf(first.members());
    assertThat(second.id()).isNotEqualTo(first.id());
  }

  @Test
  void aGivenTokenIsTaken() throws IOException {
    NewCluster given = restore(snapshot, MembersFile.ofPairs(MEMBERS, "etcd-cluster"));
    assertThat(given.token()).isEqualTo("etcd-cluster");
  }
}
