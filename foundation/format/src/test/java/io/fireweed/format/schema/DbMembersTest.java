package io.fireweed.format.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rows are those of etcd 3.5.16, with shorter ids. Member 2 was promoted, and member 3 was
/// not.
@Tag("formats")
class DbMembersTest {
  private static final List<String> ROWS =
      List.of(
          "{\"id\":1,\"peerURLs\":[\"http://h1:2380\"],\"name\":\"m1\"}",
          "{\"id\":2,\"peerURLs\":[\"http://h2:2380\"],\"isLearner\":true}",
          "{\"id\":3,\"peerURLs\":[\"http://h3:2380\"],\"isLearner\":true}");
  private static final String CONF_STATE =
      "{\"voters\":[1,2],\"learners\":[3],\"auto_leave\":false}";

  @TempDir Path folder;

  private DbMembers read(String version) throws IOException {
    try (Db db = Db.open(new LocalDisk(), folder.resolve(version), DbOptions.create())) {
      try (WriteTx tx = db.begin()) {
        WriteBucket members = tx.createBucket(EtcdBucket.MEMBERS.bytes());
        for (int id = 1; id <= ROWS.size(); id++) {
          members.put(new MemberId(id).key(), Bytes.ofUtf8(ROWS.get(id - 1)));
        }
        tx.createBucket(EtcdBucket.META.bytes())
            .put(MetaKey.CONF_STATE.bytes(), Bytes.ofUtf8(CONF_STATE));
        tx.createBucket(EtcdBucket.CLUSTER.bytes())
            .put(ClusterKey.CLUSTER_VERSION.bytes(), Bytes.ofUtf8(version));
        tx.commit();
      }
      try (ReadTx tx = db.read()) {
        return DbMembers.of(tx);
      }
    }
  }

  private static MemberRow started(int id, MemberRow.Role role) {
    return new MemberRow(
        new MemberId(id),
        List.of("http://moved" + id + ":2380"),
        role,
        new MemberAttributes("m" + id, List.of("http://moved" + id + ":2379")));
  }

  @Test
  void aLearnerThatRaftCountsIsAVoter() throws IOException {
    assertThat(read("3.5.0").voters()).extracting(row -> row.id().value()).containsExactly(1L, 2L);
  }

  @Test
  void onlyTheRowsOfEtcd35AreSuspect() throws IOException {
    assertThat(read("3.5.0").mayBeOutdated()).isTrue();
    assertThat(read("3.6.0").mayBeOutdated()).isFalse();
  }

  @Test
  void aListCorrectsTheRowsButAddsNoMemberAndUndoesNoPromotion() throws IOException {
    DbMembers stored = read("3.5.0");
    List<MemberRow> listed =
        List.of(
            MemberRow.voter(new MemberId(1), List.of("http://unstarted:2380"), ""),
            started(2, MemberRow.Role.LEARNER),
            started(3, MemberRow.Role.VOTER),
            started(4, MemberRow.Role.VOTER));
    assertThat(stored.correctedBy(listed).rows())
        .containsExactly(
            stored.rows().getFirst(),
            started(2, MemberRow.Role.VOTER),
            started(3, MemberRow.Role.VOTER));
  }
}
