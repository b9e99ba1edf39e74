package io.fireweed.kubernetes.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.KubernetesFiles;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.kubernetes.value.StoredValue.Decoded;
import io.fireweed.kubernetes.value.StoredValue.Secrets;
import io.fireweed.kubernetes.value.StoredValue.Undecodable;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("undo")
class StoredValueTest {
  private static final Bytes KEY = Bytes.ofUtf8("/registry/things/shop/one");
  private static final Bytes SECRET_KEY = Bytes.ofUtf8("/registry/secrets/shop/till");
  private static final String THING = "{\"apiVersion\":\"v1\",\"kind\":\"Thing\",\"a\":";

  @Test
  void aDeploymentIsWhatKubectlShowed() {
    Node.Mapping shown = (Node.Mapping) Trees.of(KubernetesFiles.text("deployment.json"));
    Node.Mapping metadata = (Node.Mapping) shown.find("metadata").orElseThrow();
    Decoded ours =
        decoded(recorded("deployment"))
            .at(Long.parseLong(metadata.findText("resourceVersion").orElseThrow()));
    assertThat(JsonText.of(ours.object())).isEqualTo(JsonText.of(shown));
    assertThat(Trees.yaml(ours.withoutManagedFields().object()))
        .isEqualTo(KubernetesFiles.text("deployment.yaml"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cart-json", "cart-cbor"})
  void aCustomResourceIsReadInEitherEncoding(String name) {
    assertThat(decoded(recorded(name)).object().find("spec").map(JsonText::of))
        .contains("{\"items\":[-1,0.5,1e-9,9007199254740993,true,null,\"ü\"]}");
  }

  @Test
  void anEncryptedValueIsNamedWithItsKey() {
    assertThat(find(recorded("secret-encrypted")))
        .contains(new StoredValue.Encrypted("aesgcm", "k1"));
    assertThat(find(Bytes.ofUtf8("k8s:enc:kms:v2:vault:a:b")))
        .contains(new StoredValue.Encrypted("kms", "vault"));
    assertThat(reason(Bytes.ofUtf8("k8s:enc:aesgcm:v1:k"))).contains("PROVIDER:VERSION:KEY");
  }

  @Test
  void otherValuesAreLeftAlone() {
    for (String value : List.of("", "k8s", "text", "{", "{\"kind\":1}", "{\"a\":1}", "[]")) {
      assertThat(find(Bytes.ofUtf8(value))).as(value).isEmpty();
    }
    assertThat(StoredValue.find(Bytes.ofUtf8("/my/manifest"), recorded("cart-json"), Secrets.SHOWN))
        .isEmpty();
  }

  @Test
  void unknownKindsAndFieldsGoByNumber() {
    ProtoWriter object =
        new ProtoWriter()
            .message(1, new ProtoWriter().utf8(1, "one").varint(99, -7))
            .message(20, new ProtoWriter().utf8(1, "a").utf8(1, "b\nc"))
            .bytes(21, Bytes.fromHex("ff00"));
    String fields =
        "{\"20\":{\"1\":[\"a\",\"b\\nc\"]},\"21\":\"base64:/wA=\",\"apiVersion\":\"v1\",";
    for (String kind : List.of("Route", "ConfigMap")) {
      assertThat(JsonText.of(decoded(stored(kind, object)).object()))
          .isEqualTo(
              fields + "\"kind\":\"" + kind + "\",\"metadata\":{\"99\":-7,\"name\":\"one\"}}");
    }
    assertThat(decoded(stored("Route", new ProtoWriter().varint(1, 5))).object().find("1"))
        .contains(new Node.Literal("5"));
  }

  @Test
  void aSecretHidesItsDataAndTheCopyInItsAnnotation() {
    for (Bytes key : List.of(SECRET_KEY, KEY)) {
      assertThat(shown(StoredValue.find(key, recorded("secret"), Secrets.HIDDEN)))
          .contains("pin: (hidden, 11 bytes)", "last-applied-configuration: (hidden)", "name: till")
          .doesNotContain("sesame", "b3Blbi1zZXNhbWU");
    }
    assertThat(shown(find(recorded("secret")))).contains("open-sesame", "pin: b3Blbi1zZXNhbWU=");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/registry/configmaps/shop/", "/team_one/configmaps/shop/"})
  void aRecordOfHelmIsASecretAlsoInAConfigMap(String folder) {
    Bytes key = Bytes.ofUtf8(folder + "sh.helm.release.v1.web.v2");
    Bytes value =
        Bytes.ofUtf8(
            "{\"kind\":\"ConfigMap\",\"apiVersion\":\"v1\",\"data\":{\"release\":\"c2VzYW1l\"}}");
    assertThat(StoredValue.isSecret(key, value)).isTrue();
    assertThat(shown(StoredValue.find(key, value, Secrets.HIDDEN))).doesNotContain("c2VzYW1l");
    assertThat(shown(StoredValue.find(key, value, Secrets.SHOWN))).contains("c2VzYW1l");
    assertThat(StoredValue.isSecret(Bytes.ofUtf8(folder + "web"), value)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/team_one/secrets/shop/till", "/a/b/secrets/shop/till", "copy"})
  void aSecretInJsonIsHiddenUnderAnyPrefix(String key) {
    Bytes secret =
        Bytes.ofUtf8("{\"kind\":\"Secret\",\"apiVersion\":\"v1\",\"data\":{\"pin\":\"c2VzYW1l\"}}");
    assertThat(shown(StoredValue.find(Bytes.ofUtf8(key), secret, Secrets.HIDDEN)))
        .contains("pin: (hidden, 6 bytes)")
        .doesNotContain("c2VzYW1l");
  }

  @ParameterizedTest
  @CsvSource({
    "v1, Pod",
    "networking.k8s.io/v1beta1, Ingress",
    "coordination.k8s.io/v1beta1, Lease",
    "flowcontrol.apiserver.k8s.io/v1beta2, FlowSchema"
  })
  void anObjectOfAnOldReleaseHasNoNumberedFields(String apiVersion, String kind) {
    ProtoWriter withClusterName = new ProtoWriter().utf8(1, "one").utf8(4, "").utf8(15, "");
    Bytes value =
        Envelope.MAGIC.plus(
            new ProtoWriter()
                .message(1, new ProtoWriter().utf8(1, apiVersion).utf8(2, kind))
                .message(
                    2, new ProtoWriter().message(1, withClusterName).message(2, new ProtoWriter()))
                .toBytes());
    assertThat(JsonText.of(decoded(value).object()))
        .contains("\"metadata\":{\"name\":\"one\"},\"spec\":{");
  }

  @Test
  void whatIsNotUnderstoodOfASecretIsHidden() {
    Bytes otherKind = stored("Secreu", new ProtoWriter().utf8(2, "sesame"));
    assertThat(shown(StoredValue.find(SECRET_KEY, otherKind, Secrets.HIDDEN)))
        .contains("(hidden)")
        .doesNotContain("sesame");
    Bytes cut = recorded("secret").slice(0, 200);
    for (Bytes key : List.of(SECRET_KEY, KEY)) {
      for (Secrets wish : Secrets.values()) {
        assertThat(((Undecodable) StoredValue.find(key, cut, wish).orElseThrow()).bytes())
            .isEqualTo(wish);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"deployment", "secret", "secret-encrypted", "cart-json", "cart-cbor"})
  void aValueCutOrFlippedAtAnyByteStaysText(String name) {
    Bytes value = recorded(name);
    boolean isEncrypted = name.endsWith("encrypted");
    for (int at = 0; at < value.length(); at++) {
      Optional<StoredValue> cut = find(value.slice(0, at));
      // The last two fields of an envelope are empty.
      if (!isEncrypted && cut.orElse(null) instanceof Decoded) {
        assertThat(cut).isEqualTo(find(value));
      }
      byte[] flipped = value.toArray();
      flipped[at] ^= (byte) (1 << at % 8);
      String text = shown(cut) + shown(find(Bytes.of(flipped)));
      assertThat(text.chars().filter(Character::isISOControl).allMatch(c -> c == '\n'))
          .as("at %d", at)
          .isTrue();
    }
  }

  @Test
  void nestingIsDecodedUpToItsLimit() {
    for (int depth : List.of(Budget.DEPTH_MAX - 1, Budget.DEPTH_MAX, Budget.DEPTH_MAX + 1, 5000)) {
      ProtoWriter nested = new ProtoWriter();
      for (int i = 1; i < depth; i++) {
        nested = new ProtoWriter().message(2, nested);
      }
      for (Bytes value :
          List.of(
              stored("Route", nested),
              Bytes.ofUtf8(THING + "[".repeat(depth - 1) + "]".repeat(depth - 1) + "}"),
              Bytes.fromHex(
                  "d9d9f7a3446b696e6441414a61706956657273696f6e41314161"
                      + "81".repeat(depth - 2)
                      + "80"))) {
        if (depth <= Budget.DEPTH_MAX) {
          assertThat(Trees.yaml(decoded(value).object())).contains("kind");
        } else {
          assertThat(reason(value)).contains("at most 128 deep");
        }
      }
    }
  }

  @Test
  void sizeAndCountOfFieldsHaveLimits() {
    String most = THING + "[" + "0,".repeat(Budget.NODES_MAX - 5);
    assertThat(decoded(Bytes.ofUtf8(most + "0]}")).kind()).isEqualTo("Thing");
    assertThat(reason(Bytes.ofUtf8(most + "0,0]}"))).contains("at most 250000");
    String largest = THING + "\"" + "a".repeat(Budget.BYTES_MAX - THING.length() - 3) + "\"}";
    assertThat(decoded(Bytes.ofUtf8(largest)).kind()).isEqualTo("Thing");
    assertThat(reason(Bytes.ofUtf8(largest + " "))).contains("at most 4194304 bytes");
    assertThat(reason(Bytes.fromHex("d9d9f79b7fffffffffffffff"))).contains("not valid CBOR");
  }

  /// Claims of 2 GiB, references to strings, a big number, an infinity, a simple value; two values.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "5a7fffffff",
        "7a7fffffff",
        "a15a7fffffff",
        "9a7fffffff",
        "d901008263616161d81900",
        "c249010000000000000000",
        "f97c00",
        "e1",
        "a000"
      })
  void cborThatKubernetesNeverWritesIsRefused(String hex) {
    assertThat(reason(Bytes.fromHex("d9d9f7" + hex))).contains("not valid CBOR");
  }

  @Test
  void cborHasTheNumbersAndBytesOfJson() {
    String items = "1bffffffffffffffff" + "3b7fffffffffffffff" + "f93e00" + "d642fffe" + "4161f5f6";
    assertThat(JsonText.of(CborTree.read(Bytes.fromHex("d9d9f787" + items))))
        .isEqualTo("[18446744073709551615,-9223372036854775808,1.5,\"//4=\",\"a\",true,null]");
  }

  private static String shown(Optional<StoredValue> value) {
    return value.orElse(null) instanceof Decoded(_, Node.Mapping object)
        ? Trees.yaml(object) + JsonText.of(object)
        : value.orElse(null) instanceof Undecodable(String reason, _) ? reason : "";
  }

  private static Bytes stored(String kind, ProtoWriter object) {
    return Envelope.MAGIC.plus(
        new ProtoWriter()
            .message(1, new ProtoWriter().utf8(1, "v1").utf8(2, kind))
            .message(2, object)
            .toBytes());
  }

  private static Bytes recorded(String name) {
    return Bytes.of(KubernetesFiles.bytes(name + ".bin"));
  }

  private static Optional<StoredValue> find(Bytes value) {
    return StoredValue.find(KEY, value, Secrets.SHOWN);
  }

  private static Decoded decoded(Bytes value) {
    return (Decoded) find(value).orElseThrow();
  }

  private static String reason(Bytes value) {
    return ((Undecodable) find(value).orElseThrow()).reason();
  }
}
