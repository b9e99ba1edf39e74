package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.membership.ClusterVersionSetRequest;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.Membership;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.snap.SnapFile;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.storage.membership.StoredMembership;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("server")
class ReceivedDbTest {
  private static final String SNAP = "0000000000000001-0000000000000003.snap";

  private final LocalDisk disk = new LocalDisk();
  private final List<Entry> entries = RandomRequests.ofMember(new Random(3), 20, 500);

  @TempDir Path work;

  private Path own;

  @BeforeEach
  void makeDirectories() throws IOException {
    own = Files.createDirectories(work.resolve("own")).resolve("db");
    Files.createDirectories(work.resolve("leader"));
  }

  /// What a restore left is a db of 3.4 or newer with the rows of members that are gone, beside a
  /// snapshot that knows better: what a leader of 3.4 sends too.
  @ParameterizedTest
  @ValueSource(strings = {"v34", "v35", "v36", "v37"})
  void ofEtcdsOwnDbsTheMembersOfTheSnapshotCount(String release) throws IOException {
    RaftSnapshot snapshot = copy(release, 3);
    try (LiveState state = open(own)) {
      state.install(snapshot);
      assertThat(state.appliedIndex()).isEqualTo(3);
      assertThat(state.confState()).isEqualTo(snapshot.confState());
      assertThat(peers(state.look(tables -> tables.members().membership())))
          .isEqualTo(peers(told(snapshot)));
      try (RaftImage image = state.raftImage()) {
        assertThat(image.raft().confState()).isEqualTo(snapshot.confState());
        assertThat(peers(told(image.raft()))).isEqualTo(peers(told(snapshot)));
      }
    }
    requireOnDisk(snapshot);
  }

  @ParameterizedTest
  @ValueSource(strings = {"v34", "v35"})
  void aRestoredDbIsCorrectedWhereItStands(String release) throws IOException {
    RaftSnapshot snapshot = copy(release, 3);
    Files.move(ReceivedFile.of(own, 3), own);
    assertThat(ReceivedDb.settle(disk, own, Optional.of(snapshot)).index()).isEqualTo(3);
    try (ReadTx tx = read()) {
      assertThat(peers(StoredMembership.of(tx))).isEqualTo(peers(told(snapshot)));
    }
    byte[] once = Files.readAllBytes(own);
    assertThat(ReceivedDb.settle(disk, own, Optional.of(snapshot)).index()).isEqualTo(3);
    assertThat(Files.readAllBytes(own)).as("nothing is left to do").isEqualTo(once);
  }

  /// A member that had been replaced is back, with the founding URLs and token.
  @Test
  void whoIsAMemberAgainWasNotRemoved() throws IOException {
    RaftSnapshot snapshot = copy("v34", 3);
    List<MemberId> members = told(snapshot).members().stream().map(MemberRow::id).toList();
    try (Db db = Db.open(disk, ReceivedFile.of(own, 3), DbOptions.existing());
        WriteTx tx = db.begin()) {
      for (MemberId member : members) {
        tx.requireBucket(EtcdBucket.MEMBERS_REMOVED.bytes())
            .put(member.key().segment(), Bytes.ofUtf8("removed").segment());
      }
      tx.commit();
    }
    try (LiveState state = open(own)) {
      state.install(snapshot);
      assertThat(members).isNotEmpty();
      assertThat(members)
          .noneMatch(member -> state.look(tables -> tables.members().isRemoved(member)));
    }
  }

  private RaftSnapshot copy(String release, long index) {
    String member = release + "-restored/m1/member/snap/";
    Fixtures.copyFile(member + "db", ReceivedFile.of(own, index));
    return SnapFile.decode(MemorySegment.ofArray(Fixtures.bytes(member + SNAP)), release);
  }

  private static Membership told(RaftSnapshot snapshot) {
    return Membership.decode(snapshot.data().segment(), new Origin("snapshot", 0));
  }

  private static List<String> peers(Membership membership) {
    return membership.members().stream()
        .map(member -> member.id() + " " + member.peerUrls() + " " + member.role())
        .toList();
  }

  private ReadTx read() throws IOException {
    DbFile file = DbFile.open(disk, own);
    return file.read();
  }

  private void requireOnDisk(RaftSnapshot snapshot) throws IOException {
    try (DbFile file = DbFile.open(disk, own);
        ReadTx tx = file.read()) {
      MetaRows meta = MetaRows.of(tx);
      assertThat(meta.confState().orElseThrow().state()).isEqualTo(snapshot.confState());
      assertThat(meta.consistentIndex()).hasValue(snapshot.index());
      assertThat(meta.term()).hasValue(snapshot.term());
    }
  }

  @Test
  void anotherIndexIsRefusedAndTheStateGoesOn() throws IOException {
    RaftSnapshot sent = send(400);
    RaftSnapshot other =
        new RaftSnapshot(sent.data(), sent.confState(), sent.index() + 1, sent.term());
    Files.move(ReceivedFile.of(own, 400), ReceivedFile.of(own, 401));
    requireRefused(other, CorruptException.class, "consistent index 401 expected");
  }

  @Test
  void aMissingDbIsRefused() throws IOException {
    RaftSnapshot sent = send(400);
    Files.delete(ReceivedFile.of(own, 400));
    requireRefused(sent, RefusedException.class, "snapshot file doesn't exist");
  }

  @Test
  void aDamagedRowIsRefusedWithFileAndCause() throws IOException {
    RaftSnapshot sent = send(400);
    Path file = ReceivedFile.of(own, 400);
    try (Db db = Db.open(disk, file, DbOptions.existing());
        WriteTx tx = db.begin()) {
      tx.requireBucket(EtcdBucket.KEY.bytes())
          .put(Bytes.ofUtf8("no revision").segment(), Bytes.ofUtf8("x").segment());
      tx.commit();
    }
    requireRefused(sent, CorruptException.class, "the db that came with a snapshot is damaged");
  }

  @Test
  void whoeverRaftKnowsMustHaveAName() throws IOException {
    RaftSnapshot sent = send(400);
    ConfState more = ConfState.ofVoters(List.of(RandomRequests.MEMBER, 0x77L));
    requireRefused(
        new RaftSnapshot(sent.data(), more, sent.index(), sent.term()),
        CorruptException.class,
        "members [77, 1a83] expected");
  }

  @Test
  void anUnreadableTextLeavesTheMembersOfTheDb() throws IOException {
    RaftSnapshot sent = send(400);
    try (LiveState state = open(own)) {
      state.install(
          new RaftSnapshot(Bytes.ofUtf8("not json"), sent.confState(), sent.index(), sent.term()));
      Collection<MemberRow> members = state.look(tables -> tables.members().members());
      assertThat(members)
          .extracting(MemberRow::id)
          .containsExactly(new MemberId(RandomRequests.MEMBER));
    }
  }

  @Test
  void aSnapshotThatTheStateIsAheadOfIsPassedOver() throws IOException {
    RaftSnapshot sent = send(400);
    try (LiveState state = open(own)) {
      state.apply(entries.subList(0, 450));
      state.install(sent);
      assertThat(state.appliedIndex()).isEqualTo(450);
      assertThat(state.apply(entries.subList(380, 500))).hasSize(120);
      assertThat(state.hashKv(0).currentRevision()).isEqualTo(state.revision());
    }
    assertThat(DbContent.of(own).hash())
        .isEqualTo(DbContent.replayed(work.resolve("replayed"), entries).hash());
  }

  @Test
  void anImageForOthersHasNoStorageVersionAndTheOwnDbKeepsIt() throws IOException {
    Path leader = work.resolve("leader").resolve("db");
    send(400);
    try (LiveState state = open(leader)) {
      state.apply(entries.subList(400, 409));
      state.apply(List.of(RandomRequests.entry(410, version("3.7.0"))));
      RaftSnapshot sent = ReceivedFile.send(state, disk, own);
      assertThat(sent.index()).isEqualTo(410);
      assertThat(meta(ReceivedFile.of(own, 410)).containsKey(MetaKey.STORAGE_VERSION.bytes()))
          .isFalse();
    }
    assertThat(meta(leader)).containsEntry(MetaKey.STORAGE_VERSION.bytes(), Bytes.ofUtf8("3.7.0"));
  }

  private static InternalRaftRequest version(String cluster) {
    return InternalRaftRequest.newBuilder()
        .setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer(cluster))
        .build();
  }

  private static Map<Bytes, Bytes> meta(Path db) throws IOException {
    return Objects.requireNonNull(DbContent.of(db).buckets().get("meta"));
  }

  /// A leader that has applied so much sends its state. {@return what raft is told}
  private RaftSnapshot send(int applied) throws IOException {
    try (LiveState leader = open(work.resolve("leader").resolve("db"))) {
      leader.apply(entries.subList(0, applied));
      return ReceivedFile.send(leader, disk, own);
    }
  }

  private void requireRefused(
      RaftSnapshot snapshot, Class<? extends Throwable> type, String message) throws IOException {
    try (LiveState state = open(own)) {
      state.apply(entries.subList(0, 100));
      assertThatThrownBy(() -> state.install(snapshot))
          .isInstanceOf(type)
          .hasMessageContaining(message)
          .hasMessageContaining(ReceivedFile.of(own, snapshot.index()).toString());
      state.apply(entries.subList(100, 200));
      assertThat(state.flush()).isEqualTo(200);
    }
  }

  private LiveState open(Path db) throws IOException {
    return LiveState.open(
        disk, db, DbContent.RULES, _ -> Bytes.ofUtf8("hash"), StateOptions.DEFAULT);
  }
}
