package io.fireweed.kubernetes.kubeadm;

import static io.fireweed.fixtures.ApiServerKey.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ApiServerKey;
import io.fireweed.fixtures.EncryptionFileCase;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.cipher.Provider;
import io.fireweed.kubernetes.key.ObjectKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("undo")
class EncryptionKeysTest {
  private static final String SECRET = "/registry/secrets/default/a";

  private static EncryptionKeys keys(String text) {
    return EncryptionKeys.in(Bytes.ofUtf8(text), Path.of("keys.yaml"));
  }

  private static EncryptedValue stored(String key, Bytes value) {
    return EncryptedValue.find(Bytes.ofUtf8(key), value).orElseThrow();
  }

  private static EncryptedValue encrypted(String key, ApiServerKey with) {
    return stored(key, Bytes.of(with.encrypt(key)));
  }

  /// The values are those that kube-apiserver 1.34.3 has stored with that configuration.
  @Test
  void theValuesOfARealApiServerAreReadUnlessTheyAreCut() throws IOException {
    EncryptionKeys keys = keys(recorded("encryption.yaml"));
    List<String> lines = recorded("values.txt").lines().toList();
    assertThat(lines).hasSize(4);

    for (String line : lines) {
      String key = line.split(" ")[0];
      Bytes value = Bytes.of(Base64.getDecoder().decode(line.split(" ")[1]));
      assertThat(keys.canRead(stored(key, value))).as(key).isTrue();
      for (int length = 0; length < value.length(); length++) {
        assertThat(EncryptedValue.find(Bytes.ofUtf8(key), value.slice(0, length)))
            .matches(cut -> cut.filter(keys::canRead).isEmpty());
      }
    }
  }

  private String recorded(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/encrypted/" + name)) {
      return Bytes.of(Objects.requireNonNull(in).readAllBytes()).toUtf8();
    }
  }

  static List<EncryptionFileCase> files() {
    return EncryptionFileCase.all(Path.of("/run/kms.sock"));
  }

  /// `EncryptionFilesIT` gets the same verdicts from a real API server.
  @ParameterizedTest
  @MethodSource("files")
  void eachFileGetsTheVerdictOfTheApiServer(EncryptionFileCase file) {
    EncryptionKeys keys = keys(file.text());
    String read =
        EncryptionFileCase.probes(Bytes.ofUtf8("k8s:enc:kms:v2:vault:x").toArray()).stream()
            .filter(probe -> reads(keys, Bytes.ofUtf8(probe.etcdKey()), Bytes.of(probe.value())))
            .map(probe -> " " + probe.name())
            .collect(Collectors.joining("", "reads", ""));

    assertThat(keys.findMistake().isPresent() ? EncryptionFileCase.EXITS : read)
        .as("%s: %s", file, keys.findMistake())
        .isEqualTo(file.verdict());
  }

  private static boolean reads(EncryptionKeys keys, Bytes key, Bytes value) {
    return EncryptedValue.find(key, value)
        .map(keys::canRead)
        .orElseGet(() -> !keys.refusesPlain(ObjectKey.find(key).orElseThrow()));
  }

  @Test
  void noWrongKeyPassesForAescbcAlthoughSomeGiveAValidPadding() {
    ApiServerKey right = new ApiServerKey("aescbc", "k1", 0);
    EncryptedValue value = encrypted(SECRET, right);

    Map<Provider.Result, List<ApiServerKey>> results =
        IntStream.range(0, 2000)
            .mapToObj(seed -> new ApiServerKey("aescbc", "k1", seed))
            .collect(
                Collectors.groupingBy(
                    key -> Provider.AESCBC.decrypt(value, "k1", Bytes.of(key.secret()))));

    assertThat(results.get(Provider.Result.OBJECT)).containsExactly(right);
    ApiServerKey lucky = results.get(Provider.Result.GARBAGE).getFirst();
    ApiServerKey other = results.get(Provider.Result.WRONG_KEY).getFirst();
    assertThat(keys(configuration(other, right)).canRead(value)).isTrue();
    assertThat(keys(configuration(lucky, right)).canRead(value)).isFalse();
  }

  @Test
  void aesgcmBindsAValueToItsEtcdKey() {
    ApiServerKey key = new ApiServerKey("aesgcm", "k1", 1);
    EncryptedValue value = encrypted(SECRET, key);

    assertThat(keys(configuration(key)).canRead(value)).isTrue();
    assertThat(keys(configuration(key)).canRead(stored(SECRET + "b", value.value()))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "secrets, /registry/secrets/a/b, true",
    "configmaps, /registry/secrets/a/b, false",
    "*.*, /registry/example.com/widgets/a/b, true",
    "*., /registry/secrets/a/b, true",
    "*., /registry/example.com/widgets/a/b, false",
    "*.example.com, /registry/example.com/widgets/a/b, true",
    "widgets.example.com, /registry/example.com/widgets/a/b, true",
    "widgets.other.com, /registry/example.com/widgets/a/b, false",
    "deployments.apps, /registry/deployments/a/b, true",
    "*.batch, /registry/deployments/a/b, false",
    "novelties.new.k8s.io, /registry/novelties/a/b, true",
    "*.new.k8s.io, /registry/novelties/a/b, true",
    "services, /registry/services/specs/a/b, true"
  })
  void aKeyCountsOnlyForItsResources(String resource, String etcdKey, boolean isRead) {
    ApiServerKey key = new ApiServerKey("aesgcm", "k1", 1);

    assertThat(
            keys(configuration(key).replace("[secrets]", "['" + resource + "']"))
                .canRead(encrypted(etcdKey, key)))
        .isEqualTo(isRead);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16"})
  void aFileFromWindowsHasTheSameKeys(String charset) {
    ApiServerKey key = new ApiServerKey("aescbc", "k1", 1);
    byte[] file = configuration(key).replace("\n", "\r\n").getBytes(Charset.forName(charset));

    assertThat(EncryptionKeys.in(Bytes.of(file), Path.of("k")).canRead(encrypted(SECRET, key)))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "secrets, '', /registry/secrets/a/b, true",
    "secrets, ', identity: {}', /registry/secrets/a/b, false",
    "secrets, '', /registry/configmaps/a/b, false",
    "*.*, '', /registry/secrets/a/b, true",
    "*.*, '', /registry/podsecuritypolicy/b, false",
    "*.*, '', /registry/ranges/serviceips, false",
    "*.*, '', /registry/configmaps/a/b, true",
    "*.*, '', /registry/novelties/a/b, true",
    "*.apps, '', /registry/novelties/a/b, false",
    "*.apps, '', /registry/secrets/a/b, false",
    "widgets.example.com, '', /registry/example.com/widgets/a/b, true"
  })
  void aPlainObjectNeedsIdentity(String resource, String more, String etcdKey, boolean isRefused) {
    String text = "resources: [{resources: ['%s'], providers: [kms: {name: vault}%s]}]";

    assertThat(
            keys(text.formatted(resource, more))
                .refusesPlain(ObjectKey.find(Bytes.ofUtf8(etcdKey)).orElseThrow()))
        .isEqualTo(isRefused);
  }

  @Test
  void aKmsIsKnownOnlyByItsName() {
    EncryptionKeys keys =
        keys(configuration().replace("identity: {}", "kms: {name: vault, endpoint: 'unix:///s'}"));

    assertThat(keys.holdsSecrets()).isFalse();
    assertThat(keys.canRead(stored(SECRET, Bytes.ofUtf8("k8s:enc:kms:v1:vault:x")))).isTrue();
    assertThat(keys.canRead(stored(SECRET, Bytes.ofUtf8("k8s:enc:kms:v1:other:x")))).isFalse();
  }

  @Test
  void aMistakeIsToldByItsLineAndNeverQuoted() {
    String text = configuration(new ApiServerKey("aescbc", "k1", 1)).replace("secret: ", "secret:");

    assertThat(keys(text).findMistake()).contains("line 6 has a field that does not belong there");
  }

  @Test
  void anObjectIsDecryptedByTheKeyOfAnyEntry() {
    ApiServerKey key = new ApiServerKey("aesgcm", "k1", 1);
    String cart = "/registry/example.com/carts/shop/anns";
    byte[] object = Bytes.ofUtf8("{\"apiVersion\":\"example.com/v2\",\"kind\":\"Cart\"}").toArray();

    assertThat(
            keys(configuration(key)).findObject(stored(cart, Bytes.of(key.encrypt(cart, object)))))
        .contains(Bytes.of(object));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "&a {providers: 1, <<: *a}",
        "providers: [",
        "providers: 1",
        "resources: [{providers: x}]"
      })
  void otherFilesHaveNoKeys(String text) {
    assertThat(keys(text).isEmpty()).isTrue();
  }
}
