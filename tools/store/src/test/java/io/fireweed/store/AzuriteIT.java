package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.storage.blob.models.AccessTier;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.store.azure.AzureAccess;
import io.fireweed.store.http.BucketUrl;
import io.fireweed.store.open.Stores;
import io.fireweed.store.remote.Variables;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("stores")
@Tag("release")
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
  void anArchivedBlobIsListedAsSuchAndCanBeWrittenAgain() throws IOException {
    store.put("archived/a", ONE);
    new AzureAccess(
            BucketUrl.parse(store.location(), List.of("account", "endpoint")),
            new Variables(environment))
        .client()
        .getBlobClient("place/archived/a")
        .setAccessTier(AccessTier.ARCHIVE);
    assertThat(store.list("archived/"))
        .extracting(ObjectStore.Entry::tier)
        .containsExactly(ObjectStore.Tier.ARCHIVED);
    assertThat(store.exists("archived/a")).isTrue();
    assertThatThrownBy(() -> store.open("archived/a"))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("archived");
    store.put("archived/a", ONE);
    assertThat(read(store, "archived/a")).isEqualTo(ONE);
  }

  @Test
  void aListHasAllItsPages() throws IOException {
    String page =
        "<EnumerationResults><Blobs><Blob><Name>place/%s</Name><Properties>"
            + "<Content-Length>1</Content-Length></Properties></Blob></Blobs>"
            + "<NextMarker>%s</NextMarker></EnumerationResults>";
    proxy.treat(request ->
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
