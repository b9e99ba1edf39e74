package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("stores")
class S3VersionsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStoreThatIgnoresTheVersionInADeletionKeepsItsHead(boolean listsVersions)
      throws IOException {
    Map<String, byte[]> objects = new ConcurrentHashMap<>();
    try (PlayedServer server =
            new PlayedServer(asked -> {
              String key = asked.target().replaceFirst("[?].*", "");
              if (asked.target().contains("versions")) {
                return listsVersions
                    ? Reply.xml("<ListVersionsResult/>")
                    : Reply.error(501, "NotImplemented");
              }
              if (asked.method().equals("GET")) {
                return objects.containsKey(key)
                    ? new Reply(200, Map.of(), objects.get(key))
                    : Reply.error(404, "NoSuchKey");
              }
              objects.compute(key, (_, _) -> asked.method().equals("PUT") ? asked.body() : null);
              return Reply.xml("").with("x-amz-version-id", Names.unique());
            });
        ObjectStore store = Stores.open(server.location("s3"), PlayedServer.keys())) {
      for (int i = 0; i < 4; i++) {
        store.put("prod/one/head", Bytes.ofLong(i));
        assertThat(objects).containsOnlyKeys("/bucket/p/prod/one/head");
      }
    }
  }

  @Test
  @Tag("release")
  void refusedTrialsDoNotFillTheBucketWithTestObjects() throws IOException {
    try (StoreServer server = StoreServer.standIn(folder, Cloud.B2);
        FaultyProxy proxy = new FaultyProxy(server.port())) {
      proxy.treat(request ->
          request.method().equals("DELETE")
              ? new FaultyProxy.Fail(403, "AccessDenied")
              : new FaultyProxy.Pass());
      for (int run = 0; run < 6; run++) {
        try (ObjectStore store =
            Stores.open(server.location("repo", proxy.port()), server.environment())) {
          store.put("prod/one/head", Bytes.ofLong(run));
          assertThat(store.list("")).hasSize(1);
        }
      }
      assertThat(proxy.requests())
          .as("two trials, and two more if an hour has begun")
          .filteredOn(
              request -> request.method().equals("PUT") && request.target().contains("probe"))
          .hasSizeBetween(4, 8);
    }
  }
}
