package io.fireweed.kubernetes.revival;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `OutdatedObjectsIT` has the objects that a real control plane makes.
@Tag("undo")
class AutomaticObjectsTest {
  /// As a Job, each object has ended at midnight, and has a TTL of a minute.
  private static final String OBJECT =
      """
      {"apiVersion":"v1","kind":"Thing","metadata":{"uid":"u",%s},"spec":{"ttlSecondsAfterFinished":60},
       "status":{"conditions":[{"type":"Complete","status":"True","lastTransitionTime":"2026-01-01T00:00:00Z"}]}}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | services/endpoints/a/b | "managedFields":[{"manager":"kube-controller-manager"}]
          false | services/endpoints/a/b | "managedFields":[{"manager":"kubectl-create"}]
          false | apiregistration.k8s.io/apiservices/v1beta1.metrics.k8s.io | "labels":{}
          true  | endpointslices/a/b | "ownerReferences":[{"uid":"s","controller":true}]
          false | endpointslices/a/b | "labels":{}
          true  | configmaps/a/kube-root-ca.crt | "labels":{}
          true  | volumeattachments/csi-1 | "labels":{}
          false | configmaps/a/b | "labels":{}
          false | jobs/a/b | "deletionTimestamp":"2026-01-01T00:00:59Z"
          true  | jobs/a/b | "deletionTimestamp":"2026-01-01T00:01:00Z"
          """)
  void whatAUserHasMadeOrDeletedIsNotAutomatic(boolean isAutomatic, String key, String metadata) {
    ObjectKey name = ObjectKey.find(Bytes.ofUtf8("/registry/" + key)).orElseThrow();
    Bytes value = Bytes.ofUtf8(OBJECT.formatted(metadata));

    assertThat(AutomaticObjects.includes(name, Metadata.find(value).orElseThrow(), value))
        .isEqualTo(isAutomatic);
  }
}
