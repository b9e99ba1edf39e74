package io.fireweed.kubernetes.author;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.value.PlainJson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Writes that leave their author no field. A controller has written status since the earlier
/// version.
@Tag("undo")
class AuthorshipTest {
  private static final String REPLICAS = "{\"f:spec\":{\"f:replicas\":{}}}";
  private static final String TAINTS = "{\"f:spec\":{\"f:taints\":{}}}";

  @Test
  void aScaleToZeroIsNotTakenForStatus() {
    for (String owner : new String[] {"kubectl-client-side-apply", "kube-controller-manager"}) {
      assertThat(authorOf(owner, REPLICAS, "{\"replicas\":3}", "{\"replicas\":0}"))
          .isEqualTo(Authorship.UNKNOWN);
    }
  }

  @Test
  void theRemovalOfSomebodysFieldIsNotTakenForStatus() {
    assertThat(authorOf("kubectl-taint", TAINTS, "{\"taints\":[1]}", "{}"))
        .isEqualTo(Authorship.UNKNOWN);
  }

  @Test
  void kubernetesRemovesItsOwnFields() {
    assertThat(authorOf("kube-controller-manager", TAINTS, "{\"taints\":[1]}", "{}").manager())
        .isEqualTo("kubelet");
  }

  private static Authorship authorOf(String owner, String owned, String before, String after) {
    return Authorship.ofUpdate(version(owner, owned, before, 1), version(owner, "{}", after, 2));
  }

  private static Version version(String owner, String owned, String spec, int statusSecond) {
    String json =
        """
        {"spec": %s, "metadata": {"managedFields": [
          {"manager": "%s", "time": "2026-01-01T00:00:00Z", "fieldsV1": %s},
          {"manager": "kubelet", "subresource": "status", "time": "2026-01-01T00:00:0%dZ",
           "fieldsV1": {"f:status": {"f:ready": {}}}}]}}
        """
            .formatted(spec, owner, owned, statusSecond);
    return new Version("Thing", PlainJson.find(Bytes.ofUtf8(json.strip())).orElseThrow());
  }
}
