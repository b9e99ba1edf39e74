package io.fireweed.kubernetes.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("undo")
class ObjectKeyTest {
  @ParameterizedTest
  @CsvSource({
    "/registry/deployments/shop/web, shop, deployment/web",
    "/registry/services/specs/shop/web, shop, service/web",
    "/registry/services/endpoints/shop/web, shop, endpoints/web",
    "/registry/pods/minions/web, minions, pod/web",
    "/registry/example.org/secrets/namespaces/one, namespaces, secrets.example.org/one",
    "/registry/ingress/shop/web, shop, ingress/web",
    "/registry/networkpolicies/shop/web, shop, networkpolicy/web",
    "/registry/minions/n1.example.org, '', node/n1.example.org",
    "/registry/storageclasses/fast, '', storageclass/fast",
    "/registry/example.org/widgets/shop/one, shop, widgets.example.org/one",
    "/registry/example.org/widgets/one, '', widgets.example.org/one",
    "/registry/apiextensions.k8s.io/customresourcedefinitions/a.b.c, '', customresourcedefinition/a.b.c",
    "/kubernetes.io/secrets/shop/tls, shop, secret/tls"
  })
  void aKeyNamesItsObjectAndTheNameFindsIt(String text, String namespace, String told) {
    ObjectKey key = ObjectKey.find(Bytes.ofUtf8(text)).orElseThrow();
    assertThat(key.namespace()).isEqualTo(namespace);
    assertThat(key.told()).isEqualTo(told);
    assertThat(key.key().toUtf8()).isEqualTo(text);
    assertThat(ObjectFilter.findNamed(told, namespace).orElseThrow().matches(key)).isTrue();
    for (String root :
        List.of("/team_one/", "/a.b/", "/clusters/one/registry/", "/registry/one/")) {
      Bytes moved = Bytes.ofUtf8(root + text.substring(key.root().length()));
      assertThat(ObjectKey.find(moved)).isEmpty();
      assertThat(ObjectKey.findLikely(moved))
          .contains(new ObjectKey(root, key.group(), key.resource(), namespace, key.name()));
      assertThat(ObjectFilter.ALL.under(root).matches(moved)).isTrue();
      assertThat(ObjectFilter.ALL.under("registry").matches(moved)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "compact_rev_key",
        "/registry/",
        "/registry/health",
        "/registry/pods//a",
        "/registry/pods/a/b/c",
        "/registry/a.b/c/d/e/f",
        "/registry/services/specs"
      })
  void otherKeysAreNoObjects(String text) {
    assertThat(ObjectKey.find(Bytes.ofUtf8(text))).isEmpty();
    assertThat(ObjectFilter.ALL.matches(Bytes.ofUtf8(text))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "'', Deploy, /registry/deployments/shop/web, true",
    "'', deployments.v1.apps, /registry/deployments/shop/web, true",
    "'', deployment.example.org, /registry/deployments/shop/web, false",
    "'', Widget.example, /registry/example.org/widgets/shop/one, true",
    "'', widget.exam, /registry/example.org/widgets/shop/one, false",
    "'', pod, /registry/podtemplates/shop/web, false",
    "shop, '', /registry/namespaces/shop, true",
    "shop, '', /registry/pods/shop2/shop, false",
    "shop, '', /registry/persistentvolumes/shop, false"
  })
  void kindsAndNamespacesAreMeantAsKubectlMeansThem(
      String namespace, String kind, String key, boolean isMeant) {
    assertThat(new ObjectFilter(namespace, kind, "").matches(Bytes.ofUtf8(key))).isEqualTo(isMeant);
  }
}
