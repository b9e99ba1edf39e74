import static org.testng.Assert.assertEquals;
import static org.testng.Assert.assertThrows;
import static org.testng.Assert.assertTrue;

import io.fireweed.format.fault.Fault;
import io.fireweed.server.config.BadSettingException;
import io.fireweed.testkit.embedded.EmbeddedCluster;
import io.fireweed.testkit.embedded.EmbeddedEtcd;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import org.testng.annotations.*;

public class NoJUnitTest {
  // The lines of the manual.

  @Test
  public void evenReflectionNeedsNoJUnit() {
    assertThrows(ClassNotFoundException.class, () -> Class.forName("org.junit.jupiter.api.Test"));
    assertTrue(etcd.getClass().getMethods().length > 0);
    try (EmbeddedCluster cluster = EmbeddedCluster.start()) {
      assertTrue(cluster.isRunning(cluster.leader()));
    }
  }

  @Test
  public void failuresKeepTheirTypes() {
    assertThrows(BadSettingException.class, EmbeddedEtcd.builder().flags("--log-level=x")::start);
    assertThrows(Fault.class, EmbeddedEtcd.builder().seededFrom(Path.of("pom.xml"))::start);
  }

  /// Takes bcrypt, Bouncy Castle, java-jwt, Jackson and the restore.
  @Test
  public void aSeededUserGetsASignedToken() throws Exception {
    post(etcd, "user/add", "{'name':'root','password':'tea'}");
    post(etcd, "role/add", "{'name':'root'}");
    post(etcd, "user/grant", "{'user':'root','role':'root'}");
    post(etcd, "enable", "{}");
    etcd.stop();
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        Path.of("key.pem"),
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key)));
    try (EmbeddedEtcd seeded =
        EmbeddedEtcd.builder()
            .seededFrom(etcd.dataDirectory().resolve("member/snap/db"))
            .flags("--auth-token=jwt,priv-key=key.pem,sign-method=RS256")
            .start()) {
      assertTrue(post(seeded, "authenticate", "{'name':'root','password':'tea'}").contains("eyJ"));
    }
  }

  private static String post(EmbeddedEtcd to, String call, String json) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var answer =
          client.send(
              HttpRequest.newBuilder(URI.create(to.clientUrl() + "/v3/auth/" + call))
                  .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertEquals(answer.statusCode(), 200, answer.body());
      return answer.body();
    }
  }
}
