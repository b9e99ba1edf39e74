package io.fireweed.kubernetes.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.kubernetes.cipher.Decryption;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.revival.Keyspace;
import io.fireweed.kubernetes.revival.Revival.Asked;
import io.fireweed.kubernetes.value.JsonText;
import io.fireweed.kubernetes.value.StoredValue.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The cases that a fresh API server does not produce. JSON is written with `'` here.
@Tag("undo")
class ExportTest {
  private final SortedMap<Bytes, KeyValue> rows = new TreeMap<>();
  private final List<String> manifests = new ArrayList<>();
  private Secrets secrets = Secrets.SHOWN;
  private Asked asked = Asked.AMONG_OTHERS;
  private Optional<Renaming> renaming = Optional.empty();

  @Test
  void aBetaIsConvertedUnlessItWasServed() {
    serve("v1.");
    put("cronjobs/shop/a", "batch/v1beta1", "CronJob", "");
    put(
        "poddisruptionbudgets/shop/a",
        "policy/v1beta1",
        "PodDisruptionBudget",
        ",'spec':{'minAvailable':1,'selector':{}}");
    put(
        "ingress/shop/a",
        "networking.k8s.io/v1beta1",
        "Ingress",
        ",'spec':{'backend':{'serviceName':'a','servicePort':80},'rules':[{'http':{'paths':[{'backend':{'serviceName':'b','servicePort':'web'}}]}}]}");
    put("resourceclaims/shop/a", "resource.k8s.io/v1alpha3", "ResourceClaim", "");

    assertThat(export("shop").losses())
        .singleElement()
        .asString()
        .contains("resourceclaim/a", "stored as resource.k8s.io/v1alpha3");
    assertThat(String.join("\n", manifests))
        .contains(
            "'batch/v1'",
            "'policy/v1'",
            "'spec':{'minAvailable':1}",
            "'defaultBackend':{'service':{'name':'a','port':{'number':80}}}",
            "{'service':{'name':'b','port':{'name':'web'}}},'pathType':'ImplementationSpecific'")
        .doesNotContain("beta");

    serve("v1beta1.batch");
    export("shop");
    assertThat(manifests.getFirst()).contains("'batch/v1beta1'");
  }

  @Test
  void aCustomObjectGetsAServedVersionUnlessAWebhookConvertsIt() {
    for (String strategy : List.of("None", "Webhook")) {
      String group = strategy.equals("None") ? "plain.test" : "hook.test";
      put(
          "apiextensions.k8s.io/customresourcedefinitions/carts." + group,
          "apiextensions.k8s.io/v1beta1",
          "CustomResourceDefinition",
          ",'spec':{'conversion':{'strategy':'%s'},'versions':[{'name':'v1','served':false},{'name':'v2','served':true},{'name':'v3','served':true,'storage':true}]}"
              .formatted(strategy));
      put(group + "/carts/shop/old", group + "/v1", "Cart", "");
      put(group + "/carts/shop/served", group + "/v2", "Cart", "");
    }

    ExportReport report = export("shop");

    assertThat(manifests)
        .map(manifest -> manifest.split("'", -1)[3])
        .containsExactly("hook.test/v2", "plain.test/v3", "plain.test/v2");
    assertThat(report.losses()).singleElement().asString().contains("carts.hook.test/old");
    assertThat(report.definitions().getFirst().names())
        .containsExactly("carts.hook.test", "carts.plain.test");
  }

  @Test
  void anOldDefinitionKeepsItsUnknownFieldsAndItsWebhook() {
    put(
        "apiextensions.k8s.io/customresourcedefinitions/carts.shop.test",
        "apiextensions.k8s.io/v1beta1",
        "CustomResourceDefinition",
        ",'spec':{'version':'v1','preserveUnknownFields':true,'versions':[{'name':'v1'}],'conversion':{'strategy':'Webhook','webhookClientConfig':{'url':'u'},'conversionReviewVersions':['v1']}}");

    export("");

    assertThat(manifests.getFirst())
        .endsWith(
            "'spec':{'conversion':{'strategy':'Webhook','webhook':{'clientConfig':{'url':'u'},'conversionReviewVersions':['v1']}},'versions':[{'name':'v1','schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}]}}");
  }

  @Test
  void fieldsAndKindsOfALaterReleaseAreToldButAKeyThatBeginsWithADigitStays() {
    putProtobuf("configmaps/shop/unset", "ConfigMap", "");
    putProtobuf("configmaps/shop/set", "ConfigMap", "something");
    putProtobuf("novelties/shop/a", "Novelty", "");

    assertThat(export("shop").losses())
        .satisfiesExactly(
            cut -> assertThat(cut).startsWith("configmap/set: exported without"),
            lost -> assertThat(lost).startsWith("left out novelty/a"));
    assertThat(manifests)
        .hasSize(2)
        .allSatisfy(manifest -> assertThat(manifest).contains("{'99':'x'}").doesNotContain("'77'"));
  }

  @Test
  void whatHasFinishedOrHasAControllerIsExportedOnlyByName() {
    put(
        "jobs/shop/done",
        "batch/v1",
        "Job",
        ",'status':{'conditions':[{'type':'Complete','status':'True'}]}");
    put("pods/shop/done", "v1", "Pod", ",'status':{'phase':'Succeeded'}");
    putJson(
        "deployments/shop/made",
        "{'apiVersion':'apps/v1','kind':'Deployment','metadata':{'ownerReferences':[{'controller':true}]}}");

    assertThat(String.join("\n", export("shop").notes()))
        .contains("pod/done, job/done: it had finished", "makes by itself: deployments");
    assertThat(manifests).isEmpty();

    asked = Asked.BY_NAME;
    assertThat(export("shop").notes()).isEmpty();
    assertThat(manifests).hasSize(3).noneMatch(text -> text.matches(".*(status|owner).*"));
  }

  @Test
  void anObjectThatCannotBeDecryptedIsALossButAnUnwantedSecretIsNot() {
    store("secrets/shop/a", Bytes.ofUtf8("k8s:enc:kms:v2:vault:x"));
    store("configmaps/shop/a", Bytes.ofUtf8("k8s:enc:kms:v2:vault:x"));
    put("configmaps/shop/disguised", "v1", "Secret", "");
    assertThat(export("shop").losses())
        .singleElement()
        .asString()
        .contains("secret/a, configmap/a");

    secrets = Secrets.HIDDEN;
    ExportReport report = export("shop");

    assertThat(manifests).isEmpty();
    assertThat(report.notes())
        .containsExactly("left out secret/a, configmap/disguised: Secrets need --show-secrets");
    assertThat(report.losses()).singleElement().asString().contains("configmap/a");
  }

  @Test
  void aRecordOfHelmInAConfigMapIsExportedOnlyWithSecrets() {
    put("configmaps/shop/sh.helm.release.v1.web.v1", "v1", "ConfigMap", ",'data':{'release':'x'}");
    assertThat(export("shop").exportedCount()).isOne();

    secrets = Secrets.HIDDEN;

    assertThat(export("shop").notes()).singleElement().asString().endsWith("--show-secrets");
    assertThat(manifests).isEmpty();
  }

  @Test
  void onlyTheSubjectsOfTheOldNamespaceAreMoved() {
    renaming = Optional.of(new Renaming("shop", "copy"));
    put(
        "rolebindings/shop/a",
        "rbac.authorization.k8s.io/v1",
        "RoleBinding",
        ",'subjects':[{'kind':'User','name':'system:serviceaccount:shop:shop'},{'kind':'Group','name':'system:serviceaccounts:shop'},{'kind':'Group','name':'system:serviceaccounts:shop2'},{'kind':'User','name':'shop'},{'kind':'ServiceAccount','namespace':'mail'}]");

    export("shop");

    assertThat(manifests.getFirst())
        .containsSubsequence(
            "'namespace':'copy'",
            "'system:serviceaccount:copy:shop'",
            "'system:serviceaccounts:copy'",
            "'system:serviceaccounts:shop2'",
            "'name':'shop'",
            "'namespace':'mail'");
  }

  @Test
  void aCopyTakesNoAddressFromItsOriginalAndItsRivalsAreNamed() {
    put(
        "services/specs/shop/a",
        "v1",
        "Service",
        ",'spec':{'externalIPs':['192.0.2.1'],'loadBalancerIP':'192.0.2.2'}");
    put("cronjobs/shop/a", "batch/v1", "CronJob", "");
    put("ingress/shop/a", "networking.k8s.io/v1", "Ingress", "");
    assertThat(export("shop").notes()).isEmpty();
    assertThat(manifests.getFirst()).contains("192.0.2.1", "192.0.2.2");

    renaming = Optional.of(new Renaming("shop", "copy"));

    assertThat(export("shop").notes())
        .containsExactly(
            "cronjob/a: the copy runs at the same times as the original",
            "ingress/a: the copy claims the same hosts as the original");
    assertThat(manifests.getFirst()).contains("'Service'").doesNotContain("192.0.2");
  }

  private ExportReport export(String namespace) {
    Export export = new Export(new Point(), Decryption.NONE, secrets, renaming);
    rows.keySet().stream()
        .map(key -> ObjectKey.find(key).orElseThrow())
        .filter(name -> name.namespace().equals(namespace))
        .forEach(name -> export.choose(name, asked));
    manifests.clear();
    return export.write(manifest -> manifests.add(JsonText.of(manifest).replace('"', '\'')));
  }

  private void serve(String version) {
    put("apiregistration.k8s.io/apiservices/" + version, "v1", "APIService", "");
  }

  private void put(String key, String apiVersion, String kind, String rest) {
    putJson(
        key,
        "{'apiVersion':'%s','kind':'%s','metadata':{'namespace':'shop','uid':'1'}%s}"
            .formatted(apiVersion, kind, rest));
  }

  private void putJson(String key, String json) {
    store(key, Bytes.ofUtf8(json.replace('\'', '"')));
  }

  /// Stores an object with the datum `99`, and with a field 77 that no release has yet.
  private void putProtobuf(String key, String kind, String unknown) {
    ProtoWriter object =
        new ProtoWriter()
            .message(1, new ProtoWriter().utf8(1, "a"))
            .message(2, new ProtoWriter().utf8(1, "99").utf8(2, "x"))
            .utf8(77, unknown);
    store(
        key,
        Bytes.ofUtf8("k8s\0")
            .plus(
                new ProtoWriter()
                    .message(1, new ProtoWriter().utf8(1, "v1").utf8(2, kind))
                    .message(2, object)
                    .toBytes()));
  }

  private void store(String key, Bytes value) {
    Bytes whole = Bytes.ofUtf8("/registry/" + key);
    rows.put(whole, new KeyValue(whole, 1, 1, 1, value, 0));
  }

  private final class Point implements Keyspace {
    @Override
    public void find(List<Bytes> keys, Consumer<KeyValue> found) {
      keys.stream().filter(rows::containsKey).map(rows::get).forEach(found);
    }

    @Override
    public void scan(Bytes prefix, Predicate<KeyValue> goesOn) {
      for (KeyValue row : rows.tailMap(prefix).values()) {
        if (!row.key().startsWith(prefix) || !goesOn.test(row)) {
          return;
        }
      }
    }
  }
}
