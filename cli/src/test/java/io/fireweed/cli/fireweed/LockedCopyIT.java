package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.copy.LockExtension;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A protected copy in a MinIO that enforces Object Lock.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class LockedCopyIT extends BackupScene {
  private static final String DEFAULT_RETENTION =
      """
      <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>\
      <DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention>\
      </Rule></ObjectLockConfiguration>\
      """;

  @Test
  void locksAreRenewedAfterTheirModeHasChanged() throws IOException {
    try (StoreServer minio = StoreServer.minio(folder.resolve("minio"), 100);
        FaultyProxy proxy = new FaultyProxy(minio.port())) {
      for (String name : new String[] {"raised", "lowered", "kept"}) {
        String mode = name.equals("lowered") ? "compliance" : "governance";
        try (ObjectStore copy =
            Stores.open(minio.location(name) + "&lock-days=1&lock=" + mode, minio.environment())) {
          copy.put("repository", Bytes.EMPTY);
        }
      }
      assertThat(renew(minio, minio.port(), "raised", "compliance")).contains("COMPLIANCE");
      assertThat(renew(minio, minio.port(), "lowered", "governance")).contains("COMPLIANCE");

      // Amazon refuses the change of mode to credentials that may not bypass governance.
      AtomicInteger count = new AtomicInteger();
      proxy.treat(request ->
          request.target().contains("retention") && count.incrementAndGet() <= 2
              ? new FaultyProxy.Fail(403, "AccessDenied")
              : new FaultyProxy.Pass());
      assertThat(renew(minio, proxy.port(), "kept", "compliance")).contains("GOVERNANCE");
    }
  }

  /// {@return the lock of the copy's one file, which must now last for five days}
  private static String renew(StoreServer minio, int port, String name, String mode)
      throws IOException {
    Instant began = Instant.now();
    try (ObjectStore copy =
        Stores.open(
            minio.location(name, port) + "&lock-days=5&lock=" + mode, minio.environment())) {
      assertThat(LockExtension.apply(copy, began)).isOne();
    }
    String lock =
        minio.sendSigned("GET", "/" + name + "/repository?retention=").requireSuccess().out();
    assertThat(Instant.parse(lock.replaceAll("(?s).*<RetainUntilDate>|</RetainUntilDate>.*", "")))
        .isAfter(began.plus(Duration.ofDays(4)));
    return lock;
  }

  @Test
  void initNamesAnObjectLockThatTheLocationDoesNotUse() throws IOException {
    repo.save(only("etcd").write(2), "a");
    try (StoreServer minio = StoreServer.minio(folder.resolve("minio"), 100)) {
      assertThat(initCopy(minio, "locked", "&lock=governance&lock-days=1"))
          .doesNotContain("Object Lock", "warning");
      assertThat(initCopy(minio, "open", ""))
          .contains(
              "warning: " + Code.STORAGE_MISCONFIGURED.tag(), "no file is locked", "lock-days");
      assertThat(init(minio, minio.location("plain")))
          .contains("no file is locked")
          .doesNotContain("warning");
      minio
          .sendSigned(
              "PUT",
              "?object-lock=",
              "--data-binary",
              DEFAULT_RETENTION,
              "-H",
              "Content-Type: text/xml",
              "-H",
              "x-amz-content-sha256: "
                  + Sha256Trailer.of(Bytes.ofUtf8(DEFAULT_RETENTION).segment()).toHex())
          .requireSuccess();
      assertThat(initCopy(minio, "default", "")).contains("does not renew");
      assertThat(init(minio, minio.location("second"))).doesNotContain("Object Lock");
    }
  }

  @Test
  void bucketsOfOneNameOnTwoServersAreTwoPlaces() throws IOException {
    try (StoreServer one = StoreServer.plainMinio(folder.resolve("one"));
        StoreServer other = StoreServer.plainMinio(folder.resolve("other"))) {
      String source = one.location("etcd");
      init(one, source);
      FireweedRun.with(one.environment(), "copy", source, other.location("")).requireExit(0);
      assertThat(
              FireweedRun.with(one.environment(), "copy", source, one.location(""))
                  .requireExit(4, Code.WRONG_SETTING)
                  .err())
          .contains("within the other");

      Path configuration =
          Files.writeString(
              folder.resolve("copier.yaml"),
              """
              repository: s3://backups/twin
              environment: {AWS_ENDPOINT_URL: 'http://127.0.0.1:%d'}
              copy: {from: 's3://backups/twin', environment: {AWS_ENDPOINT_URL: 'http://127.0.0.1:%d'}}
              cluster: {name: prod}
              backup: {work-dir: work}
              """
                  .formatted(other.port(), one.port()));
      init(one, one.location("twin"));
      FireweedRun.with(one.environment(), "copy", "-c", configuration).requireExit(0);
    }
  }

  private String initCopy(StoreServer minio, String name, String lock) throws IOException {
    return init(
        minio,
        minio.location(name) + lock,
        "--copy-from",
        repo.root,
        "-c",
        folder.resolve(name + ".yaml"));
  }

  private String init(StoreServer minio, Object... words) throws IOException {
    Map<String, String> shell = new HashMap<>(minio.environment());
    shell.put("STATE_DIRECTORY", folder.resolve("state").toString());
    return FireweedRun.with(shell, Stream.concat(Stream.of("init"), Stream.of(words)).toArray())
        .requireExit(0)
        .err();
  }
}
