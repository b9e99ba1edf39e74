package io.fireweed.storage.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What members of Go's let into the log, and ours would refuse: it does here what it does there,
/// and never ends a member, neither at once nor when it reads its db again.
@Tag("server")
class OddEntriesTest {
  private static final Bytes NO_TEXT = Bytes.fromHex("ff");
  private static final Bytes LONG = Bytes.of(new byte[40_000]);

  @TempDir Path work;

  /// @param result what the entry comes to
  private record Odd(
      String what, EntryType type, Bytes data, Class<? extends ApplyResult> result) {}

  private static List<Odd> entries() {
    List<Odd> odd = new ArrayList<>();
    odd.add(change(ConfChangeType.ADD_NODE, "[\"http://a:2380\"]"));
    odd.add(request("role", 1200, text(1, "x"), ApplyResult.AuthChanged.class));
    odd.add(request("permission type 7", 1203, grant(7, "a"), ApplyResult.AuthChanged.class));
    odd.add(request("permission type -1", 1203, grant(-1, "b"), ApplyResult.AuthChanged.class));
    odd.add(request("alarm type 7", 10, alarm(1, 7), ApplyResult.AlarmRaised.class));
    odd.add(request("the same again", 10, alarm(1, 7), ApplyResult.Unchanged.class));
    odd.add(request("alarm type 8", 10, alarm(1, 8), ApplyResult.AlarmRaised.class));
    odd.add(request("alarm type 8 cleared", 10, alarm(2, 8), ApplyResult.AlarmCleared.class));
    odd.add(request("alarm without type", 10, alarm(1, 0), ApplyResult.Unchanged.class));
    odd.add(request("alarm action 5", 10, alarm(5, 1), ApplyResult.Unchanged.class));
    odd.add(request("role, not UTF-8", 1200, bytes(1, NO_TEXT), ApplyResult.AuthChanged.class));
    odd.add(request("user", 1100, text(1, "u").utf8(2, "p"), ApplyResult.AuthChanged.class));
    odd.add(
        request("its role", 1104, text(1, "u").bytes(2, NO_TEXT), ApplyResult.AuthChanged.class));
    odd.add(request("too long a role", 1200, bytes(1, LONG), ApplyResult.Rejected.class));
    odd.add(
        request("too long a user", 1100, bytes(1, LONG).utf8(2, "p"), ApplyResult.Rejected.class));
    odd.add(
        request(
            "half a hash",
            1100,
            text(1, "h").bytes(4, Bytes.ofUtf8("YQ")),
            ApplyResult.Rejected.class));
    odd.add(
        request(
            "name, not UTF-8",
            1301,
            new ProtoWriter().varint(1, 1).message(2, bytes(1, NO_TEXT)),
            ApplyResult.AttributesSet.class));
    odd.add(
        request(
            "a number for a text",
            4,
            text(1, "a").varint(2, 7).utf8(2, "v"),
            ApplyResult.KeysChanged.class));
    odd.add(
        request("lease -5", 8, new ProtoWriter().varint(2, -5), ApplyResult.LeaseGranted.class));
    odd.add(nested(1_000));
    odd.add(
        new Odd(
            "nothing but a header",
            EntryType.NORMAL,
            new ProtoWriter().message(100, new ProtoWriter().varint(1, 9)).toBytes(),
            ApplyResult.Unchanged.class));
    odd.add(change(ConfChangeType.UPDATE_NODE, "[\"no url\"]"));
    odd.add(change(ConfChangeType.UPDATE_NODE, "null"));
    return odd;
  }

  @Test
  void whateverGoLetsInIsAppliedAsThere() throws IOException {
    List<String> wrong = new ArrayList<>();
    long index = 0;
    try (Db db = Replay.create(work.resolve("db"))) {
      try (Applier applier = Replay.applier(db, "3.7.1")) {
        for (Odd odd : entries()) {
          try {
            ApplyResult result = applier.apply(new Entry(2, index + 1, odd.type(), odd.data()));
            if (!odd.result().isInstance(result)) {
              wrong.add(odd.what() + ": " + result);
            }
            index++;
          } catch (RuntimeException ended) {
            wrong.add(odd.what() + ": " + ended);
          }
        }
        assertThat(wrong).isEmpty();
        applier.commit();
      }
      Map<Bytes, Bytes> roles = DbRows.of(db).of(EtcdBucket.AUTH_ROLES);
      assertThat(roles.get(Bytes.ofUtf8("x")).toHex())
          .as("as etcd 3.4.23 writes it")
          .isEqualTo("0a0178" + "12050807120161" + "120e08ffffffffffffffffff01120162");
      try (Applier again = Replay.applier(db, "3.7.1")) {
        assertThat(again.consistentIndex()).isEqualTo(index);
        assertThat(again.auth().roleNames()).contains(NO_TEXT);
      }
    }
  }

  /// Rights are checked for the single key. Upstream etcd read on from that key until 3.7.5.
  @Test
  void aRangeEndThatIsPresentAndEmptyMeansOneKey() throws IOException {
    try (Db db = Replay.create(work.resolve("db"));
        Applier applier = Replay.applier(db, "3.7.5")) {
      long index = 0;
      for (String key : List.of("a", "b")) {
        Bytes put = request("", 4, text(1, key), ApplyResult.KeysChanged.class).data();
        ApplyResult _ = applier.apply(new Entry(2, ++index, EntryType.NORMAL, put));
      }
      ProtoWriter range = text(1, "a").bytes(2, Bytes.EMPTY);
      assertThat(range.toBytes().toHex()).endsWith("1200");
      Bytes deletion = request("", 5, range, ApplyResult.KeysChanged.class).data();

      assertThat(applier.apply(new Entry(2, ++index, EntryType.NORMAL, deletion)))
          .isInstanceOfSatisfying(
              ApplyResult.KeysChanged.class, keys -> assertThat(keys.changes()).isOne());
    }
  }

  /// As 3.4 does, which the cluster's version says may be there.
  @Test
  void anAlarmWithoutTypeIsKeptWhileTheClusterIsOf34() throws IOException {
    ProtoWriter version = text(1, "3.4.0");
    try (Db db = Replay.create(work.resolve("db"));
        Applier applier = Replay.applier(db, "3.7.1")) {
      Bytes old = request("", 1300, version, ApplyResult.ClusterVersionSet.class).data();
      ApplyResult _ = applier.apply(new Entry(2, 1, EntryType.NORMAL, old));
      Bytes raised = request("", 10, alarm(1, 0), ApplyResult.AlarmRaised.class).data();
      assertThat(applier.apply(new Entry(2, 2, EntryType.NORMAL, raised)))
          .isInstanceOf(ApplyResult.AlarmRaised.class);
    }
  }

  private static Odd request(
      String what, int kind, ProtoWriter content, Class<? extends ApplyResult> result) {
    Bytes data = new ProtoWriter().message(kind, content).toBytes();
    return new Odd(what, EntryType.NORMAL, data, result);
  }

  private static Odd change(ConfChangeType type, String urls) {
    Bytes member = Bytes.ofUtf8("{\"id\":1,\"peerURLs\":" + urls + "}");
    Bytes data = new ConfChange(0, type, 1, member).encode(Dialect.EXPLICIT_ZEROS);
    String what = type + " with URLs " + urls;
    return new Odd(what, EntryType.CONF_CHANGE, data, ApplyResult.MembershipChanged.class);
  }

  /// As deep as `--max-txn-ops` of a member of Go's lets it be.
  private static Odd nested(int depth) {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    for (int level = 0; level < depth; level++) {
      TxnRequest.Builder outer = TxnRequest.newBuilder();
      outer.addSuccessBuilder().setRequestTxn(txn);
      txn = outer.build();
    }
    Bytes data = Bytes.of(InternalRaftRequest.newBuilder().setTxn(txn).build().toByteArray());
    return new Odd(depth + " levels", EntryType.NORMAL, data, ApplyResult.TxnApplied.class);
  }

  private static ProtoWriter grant(int type, String key) {
    ProtoWriter permission = new ProtoWriter().varint(1, type).utf8(2, key);
    return text(1, "x").message(2, permission);
  }

  private static ProtoWriter alarm(int action, int type) {
    return new ProtoWriter().varint(1, action).varint(2, 1).varint(3, type);
  }

  private static ProtoWriter text(int field, String text) {
    return bytes(field, Bytes.ofUtf8(text));
  }

  private static ProtoWriter bytes(int field, Bytes bytes) {
    return new ProtoWriter().bytes(field, bytes);
  }
}
