package io.fireweed.it.kubernetes;

import static io.fireweed.fixtures.ApiServerKey.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ApiServerKey;
import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.undo.Desk;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.cipher.Provider;
import io.fireweed.kubernetes.meta.Metadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real API server encrypts Secrets, and judges what Fireweed has said about their keys.
@Tag("undo")
@Tag("release")
class EncryptedSecretsIT {
  @TempDir Path folder;

  private ControlPlane plane;
  private Desk desk;
  private Operator operator;

  private void configure() throws IOException {
    operator = Operator.configure(folder, plane, desk);
  }

  private ProgramRun fireweed(String words) {
    return operator.fireweed(words);
  }

  private void restartWith(ApiServerKey... keys) throws IOException {
    restartWith(configuration(keys));
  }

  private void restartWith(String configuration) throws IOException {
    plane.restartWith(
        "--encryption-provider-config=" + Files.writeString(operator.keyFile(), configuration));
  }

  private void create(String name) {
    plane.kubectl("create", "secret", "generic", name, "--from-literal", "word=sesame");
  }

  @Test
  void theValuesOfEachProviderAreDecrypted() throws IOException {
    try (ControlPlane started = ControlPlane.start(folder);
        Desk opened = new Desk(folder, started.etcd())) {
      plane = started;
      desk = opened;
      configure();
      List<ApiServerKey> keys = new ArrayList<>();
      for (String provider : List.of("aescbc", "aesgcm", "secretbox")) {
        keys.addFirst(new ApiServerKey(provider, "k1", 1));
        restartWith(keys.toArray(ApiServerKey[]::new));
        create(provider);
      }
      Files.writeString(
          folder.resolve("keys.yaml"),
          configuration(
              keys.stream()
                  .map(key -> new ApiServerKey(key.provider(), key.name(), 2))
                  .toArray(ApiServerKey[]::new)));
      fireweed("backup").requireSuccess();
      assertThat(fireweed("drill @latest --etcd none").requireExit(3).out())
          .contains("the aescbc key k1, the aesgcm key k1, the secretbox key k1");
      ProgramRun locked = fireweed("get @latest secret/aescbc --show-secrets").requireSuccess();
      assertThat(locked.out()).contains("encrypted with aescbc");
      assertThat(locked.err()).contains("the saved key of that name does not decrypt them");

      Files.writeString(
          folder.resolve("keys.yaml"), configuration(keys.toArray(ApiServerKey[]::new)));
      fireweed("backup").requireSuccess();
      assertThat(fireweed("drill @latest --etcd none").requireSuccess().out())
          .contains("3 values, with the saved keys")
          .doesNotContain("sesame");
      showSecrets();
    }
  }

  private void showSecrets() {
    fireweed("pin @latest --name before").requireSuccess();
    plane.kubectl("patch", "secret/aescbc", "-p={\"stringData\":{\"word\":\"new\"}}");
    desk.client()
        .put(Bytes.ofUtf8("/registry/secrets/default/kms"), Bytes.ofUtf8("k8s:enc:kms:v2:vault:x"));
    fireweed("backup").requireSuccess();
    for (String words :
        List.of(
            "get @latest secret/aesgcm",
            "get @latest secret/secretbox -w json",
            "ls @pin:before --kind secret --values",
            "log @latest secret/aescbc",
            "diff @pin:before @latest secret/aescbc")) {
      assertThat(fireweed(words + " --show-secrets").requireSuccess().out()).contains("c2VzYW1l");
      assertThat(fireweed(words).requireSuccess().out()).doesNotContain("c2VzYW1l", "word");
    }
    assertThat(fireweed("get @latest secret/kms --show-secrets").requireSuccess().err())
        .contains("the kms key vault: only the API server's plugin can decrypt them");
  }

  @Test
  void anAescbcKeyThatGivesAValidPaddingHidesItsNamesake() throws IOException {
    ApiServerKey old = new ApiServerKey("aescbc", "k1", 0);
    try (ControlPlane started = ControlPlane.start(folder);
        Desk opened = new Desk(folder, started.etcd())) {
      plane = started;
      desk = opened;
      configure();
      String key = "/registry/secrets/default/old";
      restartWith(old);
      create("old");
      EncryptedValue value =
          EncryptedValue.find(
                  Bytes.ofUtf8(key), Bytes.of(desk.rows().get(key).getValue().toByteArray()))
              .orElseThrow();
      ApiServerKey lucky =
          IntStream.range(1, 100_000)
              .mapToObj(seed -> new ApiServerKey("aescbc", "k1", seed))
              .filter(one ->
                  Provider.AESCBC.decrypt(value, "k1", Bytes.of(one.secret()))
                      == Provider.Result.GARBAGE)
              .findFirst()
              .orElseThrow();
      // With that value, the API server would not become ready.
      desk.client().delete(value.key());
      restartWith(lucky, old);
      desk.client().put(value.key(), value.value());

      assertThat(plane.attempt("get", "secret/old").exitCode()).as("the judge").isNotZero();
      fireweed("backup").requireSuccess();
      fireweed("drill @latest --etcd none").requireExit(3);
    }
  }

  @Test
  void afterEverythingIsEncryptedOnlyTheEntryOfItsResourceReadsAnObject() throws Exception {
    ApiServerKey old = new ApiServerKey("aescbc", "k1", 1);
    String everything =
        configuration(new ApiServerKey("aescbc", "k2", 2))
            .replace("      - identity: {}\n", "  - {resources: ['*.*'], providers: [%s]}\n");
    try (ControlPlane started = ControlPlane.start(folder);
        Desk opened = new Desk(folder, started.etcd())) {
      plane = started;
      desk = opened;
      configure();
      restartWith(old);
      Files.writeString(operator.keyFile(), configuration(old).replace("[secrets]", "[Secrets]"));
      fireweed("backup").requireSuccess();
      assertThat(fireweed("doctor").requireExit(3).out())
          .as("before any value is encrypted")
          .contains("cannot start with", "line 4");
      Files.writeString(operator.keyFile(), configuration(old));
      create("old");
      plane.kubectl("create", "configmap", "old");
      plane.kubectl("create", "deployment", "old", "--image=none");
      fireweed("backup").requireSuccess();
      fireweed("pin @latest --name before").requireSuccess();
      plane.kubectl("delete", "secret/old", "configmap/old", "deployment/old");
      restartWith(everything.formatted(old.asProvider() + ", identity: {}"));
      encryptAllObjects(old);
      restartWith(everything.formatted(old.asProvider()));
      create("new");
      fireweed("backup").requireSuccess();
      ProgramRun healthy = fireweed("doctor");
      assertThat(healthy.out()).as(healthy.err()).contains("the saved keys decrypt");

      assertThat(operator.putBack("@pin:before secret/old").requireExit(4).err())
          .contains("only for other resources");
      for (String object : List.of("configmap/old", "deployment/old")) {
        assertThat(operator.putBack("@pin:before " + object).requireExit(4).err())
            .contains("identity: {}");
      }
      for (String object : List.of("secret/old", "configmap/old")) {
        operator.putBack("@pin:before --force " + object).requireSuccess();
        assertThat(plane.attempt("get", object).exitCode()).as("the judge").isNotZero();
      }
      fireweed("backup").requireSuccess();
      assertThat(fireweed("doctor").requireExit(3).out())
          .contains("only for other resources", "identity is missing for configmaps");

      Files.writeString(operator.keyFile(), configuration(old).replace("=", ""));
      assertThat(fireweed("doctor").requireExit(3).out()).contains("line 6", "lacks the =");
    }
  }

  /// Has the effect of rewriting each object through the API server, which never encrypts its
  /// record of allocated addresses and ports.
  private void encryptAllObjects(ApiServerKey with) {
    desk.rows()
        .forEach((key, row) -> {
          Bytes value = Bytes.of(row.getValue().toByteArray());
          if (!key.startsWith("/registry/ranges/") && Metadata.find(value).isPresent()) {
            desk.client().put(Bytes.ofUtf8(key), Bytes.of(with.encrypt(key, value.toArray())));
          }
        });
  }

  @Test
  void putBackAfterARotationUnderTheSameNameNeedsTheOldKey() throws IOException {
    ApiServerKey old = new ApiServerKey("secretbox", "key1", 1);
    ApiServerKey namesake = new ApiServerKey("secretbox", "key1", 2);
    try (ControlPlane started = ControlPlane.start(folder);
        Desk opened = new Desk(folder, started.etcd())) {
      plane = started;
      desk = opened;
      configure();
      restartWith(old);
      create("old");
      fireweed("backup").requireSuccess();
      fireweed("pin @latest --name before").requireSuccess();
      plane.kubectl("delete", "secret/old");
      restartWith(namesake);
      create("new");
      String putBack = "put-back @pin:before secret/old --confirm --undo-file ";

      assertThat(fireweed(putBack + desk.newFile()).requireExit(4).err())
          .contains("has another key of that name", "fireweed files restore");
      String undo = desk.newFile();
      fireweed(putBack + undo + " --force").requireSuccess();
      assertThat(plane.attempt("get", "secret/old").exitCode()).as("the judge").isNotZero();
      fireweed("put-back --confirm --plan " + undo + " --undo-file " + desk.newFile())
          .requireSuccess();

      restartWith(namesake, old);
      fireweed(putBack + desk.newFile()).requireSuccess();
      assertThat(plane.kubectl("get", "secrets", "-o", "jsonpath={..data.word}"))
          .isEqualTo("c2VzYW1l c2VzYW1l");
    }
  }
}
