package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_4;
import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthGrpc;
import io.fireweed.api.rpc.AuthUserChangePasswordRequest;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.UserRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whether a request is allowed is decided by each member for itself, when it applies the entry.
@Tag("cluster")
@Tag("soak")
class MixedAccountsIT {
  private static final long LEASE = 7;

  @TempDir Path temporary;

  @Test
  void membersOfAllKindsDecideAlikeWhileAuthIsOn() throws IOException {
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, GO_3_4, GO_3_5))) {
      Member ours = cluster.members().get(0);
      Member old = cluster.members().get(1);
      Member newer = cluster.members().get(2);
      // A password that 3.5 is told reaches 3.4 as an empty one; ours tells both.
      etcdctl(ours, "user", "add", "root:root");
      etcdctl(ours, "user", "grant-role", "root", "root");
      try (Client client = ours.connect()) {
        client.refuses(
            EtcdError.NOT_CAPABLE,
            AuthGrpc.getUserChangePasswordMethod(),
            AuthUserChangePasswordRequest.newBuilder().setName("root").build());
      }
      etcdctl(ours, "auth", "enable");
      asRoot(ours, "user", "add", "u:u");
      asRoot(old, "role", "add", "r");
      asRoot(newer, "role", "grant-permission", "r", "readwrite", "a", "b");
      asRoot(old, "user", "grant-role", "u", "r");
      for (int i = 0; i < cluster.members().size(); i++) {
        writeThrough(cluster.members().get(i), LEASE + i);
      }
      asRoot(ours, "role", "revoke-permission", "r", "a", "b");
      asRoot(newer, "user", "delete", "u");
      Eventually.within(
          Member.PATIENCE,
          () -> "it warns of the member of 3.4\n" + ours.lastWords(),
          () -> ours.running().logText().contains("checks permissions by rules"));
      asRoot(old, "auth", "disable");
      cluster.agree();
      cluster.members().forEach(Member::stop);
      Map<String, String> first = accounts(ours);
      for (Member other : cluster.members()) {
        assertThat(accounts(other)).as("%s", other.kind()).isEqualTo(first);
      }
    }
  }

  /// Repeats what is refused: the door may not have applied what another was told.
  private static void etcdctl(Member door, String... words) {
    List<String> all = new ArrayList<>(List.of("--endpoints=" + door.place().clientUrl()));
    all.addAll(List.of(words));
    ProgramRun[] last = new ProgramRun[1];
    Eventually.within(
        Member.PATIENCE,
        () -> last[0] + "\n" + door.lastWords(),
        () -> {
          last[0] = OURS.programs().etcdctl(all);
          return last[0].exitCode() == 0;
        });
  }

  private static void asRoot(Member door, String... words) {
    etcdctl(
        door,
        Stream.concat(Stream.of("--user=root:root"), Stream.of(words)).toArray(String[]::new));
  }

  /// What the user may do, and what it may not.
  private static void writeThrough(Member door, long lease) {
    try (Client client = door.connect()) {
      Client[] user = new Client[1];
      Eventually.within(
          Member.PATIENCE,
          () -> "the user logs in\n" + door.lastWords(),
          () -> {
            user[0] = client.as("u", "u");
            return user[0].put("a" + door.name(), "1") > 0;
          });
      var _ = user[0].grant(lease, 600);
      var _ = user[0].put(Ask.put("aa", door.name()).setLease(lease).setPrevKv(true));
      user[0].refuses(EtcdError.PERMISSION_DENIED, KVGrpc.getPutMethod(), Ask.put("b", "").build());
      var _ = user[0].txn(Ask.txn().addSuccess(Ask.op(Ask.put("ab", "2").setPrevKv(true))));
      var _ = user[0].delete(Ask.delete("a" + door.name()));
    }
  }

  /// {@return the rows about users, roles and leases, without the hashes of passwords: up to 3.4
  /// each member draws its own salt}
  private static Map<String, String> accounts(Member member) throws IOException {
    Map<String, String> rows = new TreeMap<>();
    Path db = member.directory().resolve("member/snap/db");
    try (DbFile file = DbFile.open(new LocalDisk(), db);
        ReadTx tx = file.read()) {
      for (EtcdBucket bucket :
          List.of(
              EtcdBucket.AUTH, EtcdBucket.AUTH_USERS, EtcdBucket.AUTH_ROLES, EtcdBucket.LEASE)) {
        Cursor cursor = tx.requireBucket(bucket.bytes()).cursor();
        while (cursor.next()) {
          Bytes value =
              bucket == EtcdBucket.AUTH_USERS
                  ? withoutHash(UserRow.decode(cursor.key(), cursor.value(), new Origin("db", 0)))
                  : Bytes.of(cursor.value());
          rows.put(bucket.label() + "/" + Bytes.of(cursor.key()), value.toString());
        }
      }
    }
    return rows;
  }

  private static Bytes withoutHash(UserRow user) {
    return new UserRow(user.name(), Bytes.EMPTY, user.roles(), user.options()).value();
  }
}
