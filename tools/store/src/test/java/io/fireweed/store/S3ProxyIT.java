package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("stores")
@Tag("gate")
class S3ProxyIT extends BucketContract {
  @Override
  String start() throws IOException {
    server = StoreServer.s3Proxy(scratch);
    return server.location("place");
  }

  /// It reads a file and its attributes in separate steps.
  @Override
  boolean isAtomic() {
    return false;
  }

  @Test
  void theServerDecidesWhoTakesANameIfItCan() throws IOException {
    store.put("decided/a", ONE);
    proxy.treatNext("GET", new FaultyProxy.Fail(404, "NoSuchKey"));
    assertThat(faulty().putIfAbsent("decided/a", TWO)).isFalse();
    proxy.treatNext("PUT", new FaultyProxy.Fail(501, "NotImplemented"));
    assertThat(faulty().putIfAbsent("decided/b", TWO)).isTrue();
  }

  @Test
  @Tag("release")
  void aListJumpsOverSkippedPages() throws IOException {
    Path folder = Files.createDirectories(scratch.resolve("data/" + StoreServer.BUCKET + "/many"));
    for (int name = 1000; name < 4000; name++) {
      Files.createFile(folder.resolve(Integer.toString(name)));
    }
    List<String> seen = new ArrayList<>();
    try (ObjectStore many = Stores.open(server.location("many"), environment)) {
      assertThat(
              many.list(
                  "",
                  (_, file) -> {
                    seen.add(file);
                    return Optional.of("3997~")
                        .filter(end -> !file.isEmpty() && file.compareTo(end) < 0);
                  }))
          .extracting(ObjectStore.Entry::name)
          .containsExactly("3998", "3999");
    }
    assertThat(seen).doesNotContain("3000");
  }

  @Test
  void aFailedUploadIsAborted() throws IOException {
    proxy.treat(request ->
        request.method().equals("PUT")
            ? new FaultyProxy.Fail(400, "ExpiredToken")
            : new FaultyProxy.Pass());
    assertThatThrownBy(() -> faulty().put("aborted/a", file(noise(LARGE_BYTES))))
        .hasMessageContaining("ExpiredToken");
    assertThat(proxy.requests().getLast().method()).isEqualTo("DELETE");
    assertThat(store.exists("aborted/a")).isFalse();
  }

  @Test
  void anUploadSurvivesTheLossOfItsLastAnswer() throws IOException {
    proxy.treatNext(
        "POST",
        new FaultyProxy.Pass(),
        new FaultyProxy.LoseAnswer(),
        new FaultyProxy.Fail(404, "NoSuchUpload"));
    faulty().put("lost/a", file(noise(LARGE_BYTES)));
    assertThat(store.list("lost/")).containsExactly(new ObjectStore.Entry("lost/a", LARGE_BYTES));
  }

  @Test
  void anArchivedObjectIsListedAsSuchUntilItIsFetchedBack() throws IOException {
    String object =
        "<Contents><Key>place/%s</Key><Size>1</Size><StorageClass>%s</StorageClass>%s</Contents>";
    String fetched =
        "<RestoreStatus><IsRestoreInProgress>false</IsRestoreInProgress>"
            + "<RestoreExpiryDate>2030-01-01T00:00:00.000Z</RestoreExpiryDate></RestoreStatus>";
    proxy.treat(request ->
        new FaultyProxy.Answer(
            "<ListBucketResult><IsTruncated>false</IsTruncated>"
                + object.formatted("a", "DEEP_ARCHIVE", "")
                + object.formatted(
                    "b",
                    "GLACIER",
                    request.headers().containsKey("x-amz-optional-object-attributes")
                        ? fetched
                        : "")
                + object.formatted("c", "GLACIER_IR", "")
                + "</ListBucketResult>"));
    assertThat(faulty().list(""))
        .extracting(ObjectStore.Entry::tier)
        .containsExactly(
            ObjectStore.Tier.ARCHIVED, ObjectStore.Tier.ONLINE, ObjectStore.Tier.ONLINE);
    proxy.treat(_ -> new FaultyProxy.Fail(403, "InvalidObjectState"));
    assertThat(faulty().exists("a")).isTrue();
    assertThatThrownBy(() -> faulty().open("a"))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("archived");
  }

  @Test
  void aListHasAllItsPagesAndAWebPageIsNone() throws IOException {
    String page =
        "<ListBucketResult><IsTruncated>%b</IsTruncated>"
            + "<NextContinuationToken>t</NextContinuationToken>"
            + "<Contents><Key>place/%s</Key><Size>1</Size></Contents></ListBucketResult>";
    proxy.treat(request ->
        new FaultyProxy.Answer(
            request.target().contains("token=t")
                ? page.formatted(false, "b")
                : page.formatted(true, "a")));
    assertThat(faulty().list("")).extracting(ObjectStore.Entry::name).containsExactly("a", "b");
    proxy.treat(_ -> new FaultyProxy.Answer("<html/>"));
    assertThatThrownBy(() -> faulty().list("")).isInstanceOf(UnavailableException.class);
  }

  @Test
  void protectionThatIsNotGivenIsRefused() {
    assertThatThrownBy(() -> faulty("&lock=governance&lock-days=1"))
        .hasMessageContaining("Object Lock");
    proxy.treat(_ -> new FaultyProxy.Answer(""));
    assertThatThrownBy(() -> faulty("&sse=AES256").put("a", ONE))
        .hasMessageContaining("confirm sse");
  }

  @Test
  void whoMayNotAskForTheLockReadsButDoesNotWrite() throws IOException {
    store.put("reader/a", ONE);
    proxy.treatNext("GET", new FaultyProxy.Fail(403, "AccessDenied"));
    ObjectStore reader = faulty("&lock=compliance&lock-days=1");

    assertThat(read(reader, "reader/a")).isEqualTo(ONE);
    assertThatThrownBy(() -> reader.put("reader/a", TWO))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("s3:GetBucketObjectLockConfiguration");
    assertThat(proxy.requests()).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void profilesGiveKeysTokenAndRegion() throws IOException {
    Path config =
        file(
            Bytes.ofUtf8(
                """
                [profile keys]
                region = far-1
                aws_access_key_id = id
                aws_secret_access_key = key
                aws_session_token = token
                [profile process]
                credential_process = echo '{"Version":1,"AccessKeyId":"printed","SecretAccessKey":"key"}'
                """));
    proxy.treat(_ -> new FaultyProxy.Fail(404, "NoSuchKey"));
    for (String profile : List.of("keys", "process")) {
      try (ObjectStore other =
          Stores.open(
              server.location("", proxy.port()) + "&profile=" + profile,
              with("AWS_CONFIG_FILE", config.toString()))) {
        assertThat(other.exists("a")).isFalse();
      }
    }
    assertThat(proxy.requests().getFirst().headers())
        .containsEntry("x-amz-security-token", "token");
    assertThat(proxy.requests().getFirst().headers().get("authorization"))
        .contains("=id/", "/far-1/");
    assertThat(proxy.requests().getLast().headers().get("authorization")).contains("=printed/");
  }

  @Test
  void rcloneSeesTheSameObjectsAndMissesABucket() throws IOException {
    StoreServer.assumeProgram("rclone");
    Map<String, String> variables = new HashMap<>(server.environment(proxy.port()));
    variables.put("AWS_CA_BUNDLE", "/dev/null");
    try (ObjectStore rclone = Stores.open("rclone:served:backups/place/rclone", variables)) {
      assertThat(rclone.putIfAbsent("a/b", ONE)).isTrue();
      rclone.put("a/b", TWO);
      assertThat(read(store, "rclone/a/b")).isEqualTo(TWO);
      int before = proxy.requests().size();
      assertThat(rclone.list("")).containsExactly(new ObjectStore.Entry("a/b", 3));
      assertThat(proxy.requests()).hasSize(before + 1);
    }
    assertThatThrownBy(() -> Stores.open("rclone:served:other/place", environment))
        .hasMessageContaining("the bucket does not exist");
  }

  @Test
  void aProcessLoadsThisStoreAlone() throws IOException {
    ColdProcess.isSilentAndLeavesNothing(this, "com.azure", "store.Rclone", "io.netty");
  }
}
