package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.RefusedException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member with `--fireweed-read-only`, asked through its gateway.
@Tag("server")
class ReadOnlyMemberTest {
  private static final String READ_ONLY = "--fireweed-read-only";
  private static final String PUT = "{\"requestPut\":{\"key\":\"aw==\"}}";
  private static final String RANGE = "{\"requestRange\":{\"key\":\"aw==\"}}";
  private static final String WRITES =
      """
      kv/put kv/deleterange kv/compaction lease/grant lease/revoke kv/lease/revoke \
      cluster/member/add cluster/member/remove cluster/member/update cluster/member/promote \
      maintenance/defragment maintenance/transfer-leadership maintenance/downgrade \
      auth/enable auth/disable auth/user/add auth/user/delete auth/user/changepw auth/user/grant \
      auth/user/revoke auth/role/add auth/role/delete auth/role/grant auth/role/revoke \
      lock/lock lock/unlock election/campaign election/proclaim election/resign\
      """;

  @TempDir Path folder;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AfterEach
  void closeClient() {
    http.shutdownNow();
  }

  private String post(RunningMember member, String path, String body) throws Exception {
    int port = ((InetSocketAddress) member.clientAddresses().getFirst()).getPort();
    return http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @Test
  void everyWriteIsRefusedAndEveryReadAnswered() throws Exception {
    try (RunningMember member = MemberHere.start(folder, READ_ONLY)) {
      for (String path : WRITES.split(" ", -1)) {
        assertThat(post(member, "/v3/" + path, "{}")).as(path).contains("read-only");
      }
      for (String txn :
          List.of(
              "{\"success\":[" + RANGE + "," + PUT + "]}",
              "{\"failure\":[{\"requestDeleteRange\":{\"key\":\"aw==\"}}]}",
              "{\"success\":[{\"requestTxn\":{\"failure\":[" + PUT + "]}}]}")) {
        assertThat(post(member, "/v3/kv/txn", txn)).as(txn).contains("read-only");
      }
      for (String action : List.of("ACTIVATE", "DEACTIVATE")) {
        assertThat(post(member, "/v3/maintenance/alarm", "{\"action\":\"" + action + "\"}"))
            .contains("read-only");
      }
      assertThat(post(member, "/v3beta/kv/put", "{}")).contains("read-only");
      assertThat(post(member, "/v2/keys/k", "value=v")).contains("read-only");

      assertThat(
              post(
                  member,
                  "/v3/kv/txn",
                  "{\"success\":[{\"requestTxn\":{\"success\":[" + RANGE + "]}}]}"))
          .contains("\"succeeded\":true");
      for (String path :
          "maintenance/alarm maintenance/status maintenance/hash lease/leases auth/status auth/user/list auth/role/list"
              .split(" ", -1)) {
        assertThat(post(member, "/v3/" + path, "{}")).as(path).contains("\"revision\":\"1\"");
      }
    }
  }

  @Test
  void oneOfSeveralDoesNotStart() {
    String others = "--initial-cluster=m1=http://localhost:2380,m2=unix://" + folder.resolve("m2");
    assertThatThrownBy(() -> MemberHere.start(folder.resolve("m1"), READ_ONLY, others).close())
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("alone");
  }
}
