package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.cluster.Kind;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.OldVersions;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Backups into a MinIO that enforces Object Lock and allows few versions of a key.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class VersionedBucketIT {
  private static final int LIMIT = 8;
  private static final String CLAIM = "prod/turns/ticks";

  @TempDir Path folder;

  @Test
  void backupsGoOnBeyondTheLimitAndTheirDataStaysLocked() throws IOException {
    try (StoreServer minio = StoreServer.minio(folder.resolve("minio"), LIMIT);
        Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = saver(minio, site.urls());
      saver.location += "&lock=compliance&lock-days=1";
      assertThat(saver.read("init", "").requireSuccess().err()).doesNotContain("warning");
      for (int i = 0; i <= LIMIT; i++) {
        saver.command().requireSuccess();
      }
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        for (int i = 0; i <= LIMIT; i++) {
          agent.await(RunningAgent.stored(site.client().put("a", "" + i)));
          saver.command().requireSuccess();
        }
      }
      assertThat(saver.contents("@latest").pairs()).containsExactly("a=" + LIMIT);
      String segment = saver.current().path() + saver.head().newest();
      assertThat(minio.sendSigned("GET", "/repo/" + segment + "?retention=").out())
          .contains("COMPLIANCE");

      minio.sendSigned("DELETE", "/repo/prod/one/head").requireSuccess();
      ProgramRun headless = saver.restore("@latest");
      assertThat(headless.exitCode()).isEqualTo(3);
      assertThat(headless.err()).contains("no head of machine one");
      assertThat(saver.restored().pairs()).containsExactly("a=" + LIMIT);
    }
  }

  @Test
  void versionsThatOthersHaveLeftAndDeleteMarkersMakeRoom() throws IOException {
    try (StoreServer minio = StoreServer.minio(folder, LIMIT);
        ObjectStore store = Stores.open(minio.location("repo"), minio.environment())) {
      for (int i = 0; i < LIMIT; i++) {
        minio.sendSigned("PUT", "/repo/" + CLAIM, "-d", "").requireSuccess();
      }
      for (int i = 0; i < 3 * LIMIT; i++) {
        store.put(CLAIM, Bytes.ofLong(i));
        assertThat(store.exists(CLAIM)).isTrue();
        store.delete(CLAIM);
      }
    }
  }

  @Test
  void aDefaultRetentionIsWarnedOfAndNamedAtTheLimit() throws Exception {
    String rule =
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
    try (StoreServer minio = StoreServer.minio(folder.resolve("minio"), LIMIT);
        Site site = new Site(folder, Kind.GO, 1)) {
      minio
          .sendSigned(
              "PUT",
              "?object-lock=",
              "-d",
              rule,
              "-H",
              "Content-Type: text/xml",
              "-H",
              "x-amz-content-sha256: " + Sha256Trailer.of(Bytes.ofUtf8(rule).segment()).toHex())
          .requireSuccess();
      Saver saver = saver(minio, site.urls());
      assertThat(saver.read("init", "").requireSuccess().err())
          .contains("warning: " + Code.STORAGE_MISCONFIGURED.tag("old versions"));
      ProgramRun run = saver.command().requireSuccess();
      saver.settings =
          "member: {name: m1, data-dir: '%s', start: 'true', stop: 'true'}"
              .formatted(site.member(0).directory());
      assertThat(saver.fireweed("doctor", "-c", saver.configuration()).out())
          .contains("WARNING  store     " + Code.STORAGE_MISCONFIGURED.tag("old versions"));
      for (int i = 0; i < LIMIT && run.exitCode() == 0; i++) {
        run = saver.command();
      }
      assertThat(run.err()).contains("as many versions as the store allows", "default retention");
    }
  }

  @Test
  void aMissingPermissionIsWarnedOfAndFailsNoWrite() throws IOException {
    try (StoreServer minio = StoreServer.minio(folder, LIMIT);
        FaultyProxy proxy = new FaultyProxy(minio.port());
        ObjectStore store =
            Stores.open(minio.location("repo", proxy.port()), minio.environment())) {
      proxy.treat(request ->
          request.target().contains("version")
              ? new FaultyProxy.Fail(403, "AccessDenied")
              : new FaultyProxy.Pass());
      for (int i = 0; i < LIMIT; i++) {
        store.put(CLAIM, Bytes.ofLong(i));
      }
      assertThat(proxy.requests())
          .as("one list and one trial were refused")
          .filteredOn(request -> request.target().contains("version"))
          .hasSize(2);
      assertThat(Stores.examineVersions(store))
          .isEqualTo(new OldVersions.Protected("the store answered 403 AccessDenied"));
    }
  }

  private Saver saver(StoreServer minio, List<String> urls) throws IOException {
    Saver saver = new Saver(folder, urls);
    saver.location = minio.location("repo");
    saver.environment = minio.environment();
    return saver;
  }
}
