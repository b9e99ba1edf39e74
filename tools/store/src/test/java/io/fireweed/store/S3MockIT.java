package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("stores")
@Tag("release")
class S3MockIT extends ObjectStoreContract {
  @Override
  String start() throws IOException {
    server = StoreServer.s3Mock(scratch);
    return server.location("place");
  }

  @Override
  boolean isAtomic() {
    return false;
  }

  @Test
  void everyWriteCarriesItsLockEncryptionAndChecksum() throws Exception {
    String lock = "&lock=compliance&lock-days=2";
    assertThatThrownBy(() -> Stores.open(store.location() + lock, environment))
        .hasMessageContaining("Object Lock");
    server.send("PUT", "locked", Map.of("x-amz-bucket-object-lock-enabled", "true"));
    try (FaultyProxy proxy = new FaultyProxy(server.port());
        ObjectStore locked =
            Stores.open(
                server.location("", proxy.port()).replace(StoreServer.BUCKET, "locked")
                    + lock
                    + "&sse=aws:kms&kms-key="
                    + StoreServer.KMS_KEY,
                environment)) {
      locked.put("small", ONE);
      locked.put("large", file(noise(LARGE_BYTES)));
      assertThat(proxy.requests())
          .filteredOn(request -> request.method().equals("PUT"))
          .hasSize(3)
          .allMatch(request -> request.headers().containsKey("content-md5"));
      assertThat(proxy.requests())
          .filteredOn(request -> request.target().matches(".*(small|uploads)"))
          .hasSize(2)
          .allSatisfy(request -> {
            assertThat(request.headers())
                .containsEntry("x-amz-object-lock-mode", "COMPLIANCE")
                .containsEntry("x-amz-server-side-encryption-aws-kms-key-id", StoreServer.KMS_KEY);
            assertThat(
                    Duration.between(
                            Instant.now(),
                            Instant.parse(
                                request.headers().get("x-amz-object-lock-retain-until-date")))
                        .toDays())
                .isOne();
          });
    }
  }

  @Test
  void theServerEncryptsWithItsOwnKey() throws Exception {
    try (ObjectStore encrypting = Stores.open(store.location() + "&sse=AES256", environment)) {
      encrypting.put("sse", ONE);
    }
    assertThat(
            server
                .send("GET", "backups/place/sse", Map.of())
                .headers()
                .firstValue("x-amz-server-side-encryption"))
        .contains("AES256");
  }

  @Test
  void anUploadThatBeginsUnconfirmedIsJudgedByItsObject() throws Exception {
    Path large = file(noise(LARGE_BYTES));
    try (FaultyProxy proxy = new FaultyProxy(server.port());
        ObjectStore encrypting =
            Stores.open(server.location("place", proxy.port()) + "&sse=AES256", environment)) {
      // The objects are there before: the proxy plays the uploads, and confirms nothing.
      encrypting.put("sealed", ONE);
      store.put("clear", ONE);
      proxy.treat(request ->
          request.method().equals("HEAD")
              ? new FaultyProxy.Pass()
              : new FaultyProxy.Answer("<Result><UploadId>1</UploadId><ETag>a</ETag></Result>"));

      encrypting.put("sealed", large);
      assertThatThrownBy(() -> encrypting.put("clear", large)).hasMessageContaining("confirm sse");
    }
  }
}
