package io.fireweed.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AzuriteIT extends BucketContract {
  @Override
  String start() throws IOException {
    server = StoreServer.azurite(scratch);
    return server.location("place");
  }

  @Test
  void aConnectionStringWithASignatureWillDo() throws IOException {
    String connection =
        "BlobEndpoint="
            + store.location().split("endpoint=")[1]
            + ";SharedAccessSignature="
            + StoreServer.azureSignature();
    try (ObjectStore signed =
        Stores.open(
            "azblob://backups/place", Map.of("AZURE_STORAGE_CONNECTION_STRING", connection))) {
      signed.put("signed", ONE);
    }
    assertThat(read(store, "signed")).isEqualTo(ONE);
  }

  @Test
  void aListHasAllItsPages() throws IOException {
    String page =
        "<EnumerationResults><Blobs><Blob><Name>place/%s</Name><Properties>"
            + "<Content-Length>1</Content-Length></Properties></Blob></Blobs>"
            + "<NextMarker>%s</NextMarker></EnumerationResults>";
    proxy.treat(
        request ->
            new FaultyProxy.Answer(
                request.target().contains("marker=t")
                    ? page.formatted("b", "")
                    : page.formatted("a", "t")));
    assertThat(faulty().list("")).extracting(ObjectStore.Entry::name).containsExactly("a", "b");
  }

  @Test
  void aProcessLoadsThisStoreAlone() throws IOException {
    ColdProcess.isSilentAndLeavesNothing(this, "software.amazon", "store.Rclone", "io.netty");
  }
}
