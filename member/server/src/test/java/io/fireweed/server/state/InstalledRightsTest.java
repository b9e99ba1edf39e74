package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.auth.ReadersRight;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.watch.Notice;
import io.fireweed.storage.watch.Receiver;
import io.fireweed.storage.watch.WatchHub;
import io.fireweed.storage.watch.WatchSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower learns of a change of rights only through the leader's snapshot.
@Tag("server")
class InstalledRightsTest {
  private final List<Entry> log = new ArrayList<>(RandomRequests.ofMember(new Random(1), 1, 1));

  @Test
  void aSnapshotEndsTheWatchesThatItsRightsDoNotAllowBeforeTheyCatchUp(@TempDir Path work)
      throws IOException {
    Path own = Files.createDirectory(work.resolve("follower")).resolve("db");
    try (LiveState leader = open(work.resolve("db"));
        LiveState follower = open(own)) {
      WatchHub hub = new WatchHub(follower.revision(), follower.compactRevision());
      follower.listen(hub);
      List<Notice> ofRoot = watch(hub, "root");
      List<Notice> ofDeleted = watch(hub, "deleted");
      add(entry -> entry.getPutBuilder().setKey(ByteString.copyFromUtf8("key")));
      add(entry -> entry.getAuthUserAddBuilder().setName("root").setPassword("root"));
      add(entry -> entry.getAuthRoleAddBuilder().setName("root"));
      add(entry -> entry.getAuthUserGrantRoleBuilder().setUser("root").setRole("root"));
      add(InternalRaftRequest.Builder::getAuthEnableBuilder);
      leader.apply(log);

      follower.install(ReceivedFile.send(leader, new LocalDisk(), own));
      assertThat(hub.catchUp(follower)).isFalse();

      assertThat(ofRoot).hasExactlyElementsOfTypes(Notice.Created.class, Notice.Events.class);
      assertThat(ofDeleted).hasExactlyElementsOfTypes(Notice.Created.class, Notice.Forbidden.class);
      assertThat(((Notice.Forbidden) ofDeleted.getLast()).error())
          .isEqualTo(EtcdError.PERMISSION_DENIED);
      assertThat(hub.watcherCount()).isOne();
    }
  }

  private void add(Consumer<InternalRaftRequest.Builder> fill) {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request.getHeaderBuilder().setID(log.size() + 1);
    fill.accept(request);
    log.add(RandomRequests.entry(log.size() + 1, request.build()));
  }

  private static LiveState open(Path db) throws IOException {
    return LiveState.open(
        new LocalDisk(), db, DbContent.RULES, _ -> Bytes.ofUtf8("hash"), StateOptions.DEFAULT);
  }

  /// {@return what a user's watch of all keys is told from now on}
  private static List<Notice> watch(WatchHub hub, String user) {
    List<Notice> told = new ArrayList<>();
    Receiver receiver =
        new Receiver() {
          @Override
          public boolean hasRoom() {
            return true;
          }

          @Override
          public void take(Notice notice) {
            told.add(notice);
          }
        };
    Caller caller = new Caller(Bytes.ofUtf8(user), 1);
    hub.open(receiver)
        .watch(
            new WatchSpec(KeyRange.all(), 0, Set.of()),
            0,
            new ReadersRight(_ -> caller, caller, KeyRange.all()));
    return told;
  }
}
