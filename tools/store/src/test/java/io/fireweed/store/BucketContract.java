package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/// What holds for the stores that we speak to ourselves: S3 and Azure.
abstract class BucketContract extends FaultyStoreContract {
  @Test
  void aMissingBucketIsNotAnEmptyOne() throws IOException {
    try (ObjectStore missing =
        Stores.open(store.location().replace(StoreServer.BUCKET, "other"), environment)) {
      assertThatThrownBy(() -> missing.list("")).isInstanceOf(RefusedException.class);
      assertThatThrownBy(() -> missing.exists("a")).isInstanceOf(RefusedException.class);
      assertThatThrownBy(() -> missing.open("a")).isInstanceOf(RefusedException.class);
    }
  }

  /// Azure's SDK drops the second name. To S3 it is part of a key, so a write would go astray.
  @Test
  void aBucketInTheEndpointIsIgnoredOrNamed() throws IOException {
    store.put("twice/a", ONE);
    String location = store.location().replaceFirst("endpoint=[^&]*", "$0/" + StoreServer.BUCKET);
    assertThat(location).isNotEqualTo(store.location());
    try (ObjectStore twice = Stores.open(location, environment)) {
      if (location.startsWith("azblob:")) {
        assertThat(twice.list("twice/")).hasSize(1);
        assertThat(twice.exists("twice/a")).isTrue();
      } else {
        assertThatThrownBy(() -> twice.list(""))
            .hasMessageContaining("the endpoint contains the name");
      }
    }
  }

  @Test
  void aWrongKeyIsRefused() throws IOException {
    Map<String, String> wrong = with("AWS_SECRET_ACCESS_KEY", "d3Jvbmc=");
    wrong.put("AZURE_STORAGE_KEY", "d3Jvbmc=");
    try (ObjectStore refusing = Stores.open(store.location(), wrong)) {
      refusesEveryCall(refusing, "403");
    }
  }

  @Test
  void aFullBucketIsNotBlamedOnTheCredentials() {
    proxy.treat(_ -> new FaultyProxy.Fail(400, "XMinioAdminBucketQuotaExceeded"));
    assertThatThrownBy(() -> faulty().put("full/a", ONE))
        .isInstanceOfSatisfying(
            RefusedException.class,
            full -> assertThat(full.hint().orElseThrow().text()).contains("quota"));
  }

  @Test
  void aSilentServerIsGivenUp() {
    proxy.treat(_ -> new FaultyProxy.Delay(Duration.ofHours(1)));
    assertThatThrownBy(() -> faulty("&timeout=1s").put("silent/a", ONE))
        .isInstanceOf(UnavailableException.class);
  }

  @Test
  void twoVersionsAreNeverPiecedTogether() throws IOException {
    store.put("versions/a", noise(500_000));
    proxy.treatNext("GET", new FaultyProxy.CutAnswer(300_000));
    try (InputStream in = faulty().open("versions/a")) {
      in.skipNBytes(200_000);
      store.put("versions/a", Bytes.of(new byte[500_000]));
      assertThatThrownBy(in::readAllBytes).hasMessageContaining("replaced");
    }
  }

  @Test
  void anOwnAuthorityIsTrustedOnlyWhenNamed() throws Exception {
    Path keys = scratch.resolve("keys.p12");
    ProgramRun.of(
            List.of(
                System.getProperty("java.home") + "/bin/keytool",
                "-J-XX:TieredStopAtLevel=1",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=store",
                "-ext",
                "san=ip:127.0.0.1",
                "-storepass",
                "of-tests",
                "-keystore",
                keys.toString()),
            Map.of(),
            Duration.ofMinutes(3))
        .requireSuccess();
    KeyStore identity = KeyStore.getInstance(keys.toFile(), "of-tests".toCharArray());
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(identity, "of-tests".toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(factory.getKeyManagers(), null, null);
    Path ca =
        file(
            Bytes.ofUtf8(
                "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder()
                        .encodeToString(identity.getCertificate("mykey").getEncoded())
                    + "\n-----END CERTIFICATE-----\n"));
    try (FaultyProxy secure = new FaultyProxy(server.port(), tls.getServerSocketFactory())) {
      String location = server.location("place", secure.port()).replace("http:", "https:");
      try (ObjectStore trusting = Stores.open(location + "&ca=" + ca, environment);
          ObjectStore wary = Stores.open(location, environment)) {
        trusting.put("tls/a", ONE);
        assertThat(read(trusting, "tls/a")).isEqualTo(ONE);
        assertThatThrownBy(() -> wary.exists("tls/a"))
            .isInstanceOf(RefusedException.class)
            .hasMessageContaining("not trusted");
      }
    }
  }
}
