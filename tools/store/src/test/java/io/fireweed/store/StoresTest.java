package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.http.ProxySetting;
import io.fireweed.store.http.ServerAddress;
import io.fireweed.store.open.Stores;
import io.fireweed.store.remote.Variables;
import java.io.IOException;
import java.net.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Locations. Nothing here sends a request.
@Tag("stores")
class StoresTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          s3://id:hunter2/x@b/p | seems to contain secrets
          s3://b?secret-key=hunter2 | seems to contain secrets
          s3://b?endpoint=http://id:hunter2%40localhost | seems to contain secrets
          azblob://c?sig=hunter2 | seems to contain secrets
          rclone::local,pass=hunter2:x | plain name
          ftp://id:hunter2@localhost | not with ftp:
          s3:b | s3://BUCKET/PREFIX
          s3://b/../c | within the store
          s3://b/p&sse=AES256 | must follow ?
          s3://b?regoin=hunter2 | unknown parameter regoin
          s3://b?region=a&region=b | one value
          s3://b?endpoint=ftp://localhost                   | https://HOST
          s3://b?sse=yes | AES256
          s3://b?kms-key=k | sse=aws:kms
          s3://b?lock=governance | lock-days
          s3://b?timeout=0s | such as 30s
          s3://b?timeout=8d | such as 30s
          s3://b?timeout=2d | a region or an endpoint
          s3://b?profile=p | no profile p
          s3://b | a region or an endpoint
          s3://b?endpoint=http://localhost | credentials are missing
          s3://b?endpoint=http://localhost&ca=f | with https
          s3://b?endpoint=https://localhost&ca=/dev/null | certificates
          azblob://c | storage account
          azblob://c?endpoint=http://localhost | no credentials
          file://host/x | without a host
          file:/x?sse=AES256 | parameters
          file: | a directory
          """)
  void whatCannotBeHonouredIsRefusedWithoutItsSecrets(String location, String words) {
    assertThatThrownBy(() -> Stores.open(location, Map.of()))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(words)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "s3://b/etcd?endpoint=http://127.0.0.1:1, s3://b?endpoint=http://127.0.0.1:2, false",
    "s3://b/etcd?endpoint=http://127.0.0.1:1, s3://b?region=eu-west-1, false",
    "s3://b/etcd?endpoint=http://localhost, s3://b/?endpoint=HTTP://LOCALHOST:80/, true",
    "s3://b/etcd?region=eu-west-1, s3://b/etcd/?region=eu-west-1&timeout=5s, true",
    "s3://b/etcd?region=a, s3://b?region=a&endpoint=https://s3.a.amazonaws.com, true",
    "s3://b/etcd?region=a, s3://b/etcd2?region=a, false",
    "azblob://c/etcd?account=one, azblob://c?account=other, false",
    "azblob://c/etcd?account=one, azblob://c?account=one, true",
    "azblob://c/x?endpoint=http://127.0.0.1:1/one, azblob://c?endpoint=http://127.0.0.1:1/two, false"
  })
  void placesOverlapOnlyOnOneServer(String location, String other, boolean overlap)
      throws IOException {
    Map<String, String> keys =
        Map.of(
            "AWS_ACCESS_KEY_ID", "id",
            "AWS_SECRET_ACCESS_KEY", "key",
            "AZURE_STORAGE_SAS_TOKEN", "sv=1&sig=x");
    try (ObjectStore one = Stores.open(location, keys);
        ObjectStore two = Stores.open(other, keys)) {
      assertThat(Stores.overlap(one, two)).isEqualTo(overlap);
      assertThat(Stores.overlap(two, one)).isEqualTo(overlap);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "s3://b?ca=/f,s3://b/x/y?ca=/f",
    "azblob://c/p/,azblob://c/p/x/y",
    "rclone:r:,rclone:r:x/y",
    "rclone:r:p,rclone:r:p/x/y",
    "file:/,file:/x/y",
    "what?,what?/x/y"
  })
  void aFolderKeepsTheParametersOfItsPlace(String place, String folder) {
    assertThat(Locations.below(place, "x/y/")).isEqualTo(folder);
    assertThat(Locations.below(place, "")).isEqualTo(place);
  }

  @ParameterizedTest
  @CsvSource({
    "https://far.test,HTTP",
    "https://s3.near.test,DIRECT",
    "https://notnear.test,HTTP",
    "http://far.test,DIRECT",
    "https://127.0.0.1,DIRECT",
    "https://minio_1:9000,DIRECT",
    "https://minio_1:9001,HTTP",
    "https://10.1.2.3,DIRECT",
    "https://11.1.2.3,HTTP",
    "https://[fd00::7]:9000,DIRECT",
    "HTTPS://UPPER.test,DIRECT",
    "far.test:9000,HTTP"
  })
  void theUsualVariablesChooseTheProxy(String server, Proxy.Type way) {
    Variables variables =
        new Variables(
            Map.of(
                "https_proxy",
                "proxy.test:3128",
                "NO_PROXY",
                "a, .near.test,minio_1:9000,10.0.0.0/8,fd00::/8,Upper.test"));
    assertThat(ProxySetting.of(ServerAddress.parse(server, "s"), variables).proxy().type())
        .isEqualTo(way);
  }

  @ParameterizedTest
  @CsvSource({
    "HTTP://proxy_1/,HTTP @ proxy_1/<unresolved>:80",
    "socks5://p,SOCKS @ p/<unresolved>:1080",
    "http://u:p%40@p:1,HTTP @ p/<unresolved>:1"
  })
  void aProxyHasManySpellings(String text, String proxy) {
    assertThat(
            ProxySetting.of(
                    ServerAddress.parse("far.test", "s"),
                    new Variables(Map.of("HTTPS_PROXY", text)))
                .proxy())
        .hasToString(proxy);
  }
}
