package io.fireweed.storage.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthEnableRequest;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.storage.mvcc.KeyFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("server")
class FootprintTest {
  @TempDir Path work;
  private long index;

  @Test
  void aPutWithALeaseNeedsTheRightsToKeysThatItDoesNotName() throws IOException {
    try (Db db = Replay.create(work.resolve("db"))) {
      Replay.play(
          db,
          "3.5.30",
          List.of(
              entry(request -> request.getAuthUserAddBuilder().setName("root")),
              entry(
                  request -> request.getAuthUserGrantRoleBuilder().setUser("root").setRole("root")),
              entry(request -> request.getAuthUserAddBuilder().setName("u")),
              entry(request -> request.getAuthRoleAddBuilder().setName("r")),
              entry(request ->
                  request
                      .getAuthRoleGrantPermissionBuilder()
                      .setName("r")
                      .getPermBuilder()
                      .setPermTypeValue(2)
                      .setKey(ByteString.copyFromUtf8("own"))),
              entry(request -> request.getAuthUserGrantRoleBuilder().setUser("u").setRole("r")),
              entry(request -> request.getLeaseGrantBuilder().setID(7).setTTL(60)),
              put("foreign", 7),
              entry(request -> request.setAuthEnable(AuthEnableRequest.getDefaultInstance()))),
          100);
      Entry leased = put("own", 7);
      Entry plain = put("own", 0);

      try (Applier applier = applierFor(db, leased, plain)) {
        assertThat(applier.apply(leased))
            .isEqualTo(new ApplyResult.Rejected(EtcdError.PERMISSION_DENIED));
        assertThat(applier.apply(plain)).isNotInstanceOf(ApplyResult.Rejected.class);
      }
    }
  }

  @Test
  void anotherEntryIsRefused() throws IOException {
    try (Db db = Replay.create(work.resolve("db"))) {
      Entry other = put("other", 0);
      try (Applier applier = applierFor(db, put("named", 0))) {
        assertThatThrownBy(() -> applier.apply(other)).isInstanceOf(IllegalStateException.class);
      }
    }
  }

  @Test
  void hugeKeysAreNotHeld() {
    Footprint footprint = new Footprint();
    footprint.add(put("small", 0));
    assertThat(footprint.filter(() -> false)).isNotSameAs(KeyFilter.ALL);

    for (int i = 0; i < 9; i++) {
      footprint.add(put(i + "k".repeat(1 << 20), 0));
    }

    assertThat(footprint.filter(() -> false)).isSameAs(KeyFilter.ALL);
  }

  private static Applier applierFor(Db db, Entry... entries) throws IOException {
    Footprint footprint = new Footprint();
    List.of(entries).forEach(footprint::add);
    return Applier.open(db, Replay.rules("3.5.30"), _ -> Replay.HASH, footprint);
  }

  private Entry put(String key, long lease) {
    return entry(request -> {
      request.getHeaderBuilder().setUsername("u").setAuthRevision(100);
      request.getPutBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease);
    });
  }

  private Entry entry(Consumer<InternalRaftRequest.Builder> content) {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    content.accept(request);
    return RequestStream.entry(++index, request.build());
  }
}
