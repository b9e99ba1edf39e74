package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AuthRoleGetRequest;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.served.Ask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Patches of etcd differ in what they permit, and a log does not say which has written it.
@Tag("recovery")
@Tag("release")
class OlderPatchesIT extends Scenarios {
  private boolean etcdctl(String words) {
    return m1.etcdctl(words + " --user root:x").exitCode() == 0;
  }

  /// {@return whether a user who may only write was let through with a put that reads}
  private boolean putsAndReads() throws IOException {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(Ask.put("app", "v").setPrevKv(true));
    site.clusterSettings = ", user: app, password: x";
    try {
      return m1.askOnce(client -> client.ask(Rpc.TXN, txn.build())).getSucceeded();
    } catch (Fault refused) {
      assertThat(refused).hasMessageContaining("permission denied");
      return false;
    } finally {
      site.clusterSettings = ", user: root, password: x";
    }
  }

  private Call salvage(Path directory, String output, String flags) {
    String words = "salvage %s --output %s%s";
    return site.call(
        "salvage",
        Call.inside(
            List.of(words.formatted(directory, site.folder.resolve(output), flags).split(" ")),
            Map.of()));
  }

  @ParameterizedTest
  @EnumSource(names = {"GO_3_4", "GO_3_5"})
  void aLogIsReplayedAsItsMemberHasAnswered(Kind kind) throws IOException {
    site.size = 1;
    site.etcdFlags = "--bcrypt-cost 4";
    m1.kind = kind;
    site.begin();
    List.of("root", "app").forEach(m1::addUser);
    assertThat(
            Stream.of(
                "user grant-role root root",
                "role add app",
                "role grant-permission app write app",
                "user grant-role app app",
                "auth enable"))
        .allMatch(this::etcdctl);
    site.clusterSettings = ", user: root, password: x";
    site.backup();
    boolean hasPut = putsAndReads();
    boolean hasGranted = etcdctl("role grant-permission app read b a");
    String version = m1.ask(client -> client.status(m1.endpoint())).getVersion();
    m1.noteCommitted();
    m1.kill();
    Files.delete(m1.db());
    Path image = m1.image("image");
    site.awaitStaleBackup();

    m1.node("recover").ends(0);

    assertThat(m1.keys().containsKey("app")).isEqualTo(hasPut);
    AuthRoleGetRequest role = AuthRoleGetRequest.newBuilder().setRole("app").build();
    assertThat(m1.ask(client -> client.ask(Rpc.ROLE_GET, role)).getPermList())
        .hasSize(hasGranted ? 2 : 1);
    salvage(image, "unknown.db", "").ends(3, "2 requests", "--etcd-version");
    salvage(image, "known.db", " --etcd-version " + version).ends(0);
    salvage(image, "minor.db", " --etcd-version 3.4").ends(2, "such as 3.5.21");
  }
}
