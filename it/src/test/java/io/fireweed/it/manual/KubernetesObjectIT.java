package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The runbook's way back for one object, with a real `kube-apiserver` on a member of ours.
@Slow
class KubernetesObjectIT {
  private static final String API =
      "curl -sS --fail-with-body --cacert ca.crt --cert admin.crt --key admin.key"
          + " -H Content-Type:application/json https://10.0.0.1:6443";
  private static final String SHOP = API + "/api/v1/namespaces/shop";
  private static final String SETTINGS = SHOP + "/configmaps/settings";
  private static final String ENCRYPTION =
      """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
        - resources: [secrets]
          providers: [aesgcm: {keys: [{name: zeros, secret: AAAAAAAAAAAAAAAAAAAAAA==}]}]
      """;

  @TempDir Path folder;

  @Test
  void aConfigMapIsPostedBackAndAnEncryptedSecretPutBack() throws Exception {
    try (Operator operator = new Operator(folder)) {
      startApiServer(operator);
      operator.type(API + "/api/v1/namespaces" + object("shop", ""));
      String first =
          operator.type(
              SHOP + "/configmaps" + object("settings", ",\"data\":{\"colour\":\"pink\"}"));
      operator.type(SETTINGS + " -X DELETE");

      EmergencyPageIT.findDeleted(operator, "/registry/configmaps/shop/settings");
      assertThat(operator.follow(EmergencyPageIT.PAGE, "Restore one Kubernetes object"))
          .contains("pink");
      assertThat(operator.attempt(SETTINGS).out()).contains("NotFound");
      operator.follow(EmergencyPageIT.PAGE, "Create the object");
      String uid = first.lines().filter(line -> line.contains("\"uid\"")).findFirst().orElseThrow();
      assertThat(operator.type(SETTINGS)).contains("pink").doesNotContain(uid);

      operator.type(SHOP + "/secrets" + object("till", ",\"data\":{\"pin\":\"MTIz\"}"));
      operator.type(SHOP + "/secrets/till -X DELETE");
      EmergencyPageIT.findDeleted(operator, "/registry/secrets/shop/till");
      operator.follow(EmergencyPageIT.PAGE, "Restore one key");
      assertThat(operator.type("head -c 8 value.bin")).isEqualTo("k8s:enc:");
      assertThat(operator.type(SHOP + "/secrets/till")).contains("MTIz");
    }
  }

  private static String object(String name, String more) {
    return " -d '{\"metadata\":{\"name\":\"" + name + "\"}" + more + "}'";
  }

  private void startApiServer(Operator operator) throws Exception {
    operator.assumeInstalled("kube-apiserver");
    Samples.certificates(folder, "ca", "admin");
    Files.writeString(folder.resolve("encryption.yaml"), ENCRYPTION);
    operator.found(1);
    operator.type(
        9,
        """
        kube-apiserver --etcd-servers http://10.0.0.1:2379 --etcd-compaction-interval 0 \
        --bind-address 10.0.0.1 --advertise-address 10.0.0.1 --secure-port %d \
        --endpoint-reconciler-type none --service-cluster-ip-range 127.1.0.0/24 --cert-dir . \
        --tls-cert-file admin.crt --tls-private-key-file admin.key --client-ca-file ca.crt \
        --service-account-issuer test --service-account-key-file admin.crt \
        --service-account-signing-key-file admin.key --encryption-provider-config encryption.yaml
        """
            .formatted(operator.addresses().port("6443")));
    operator.type(API + "/readyz --retry 5 --retry-delay 1 --retry-connrefused");
  }
}
