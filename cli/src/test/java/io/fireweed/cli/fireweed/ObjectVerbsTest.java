package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.KubernetesFiles;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `ls`, `get` and `diff` on the objects of Kubernetes.
@Tag("undo")
class ObjectVerbsTest {
  private static final String WEB = "/registry/deployments/shop/web";
  private static final String TILL = "/registry/secrets/shop/till";
  private static final String CART = "/registry/shop.test/carts/shop/anns";
  private static final String SESAME = "b3Blbi1zZXNhbWU=";

  @TempDir static Path scratch;
  private static Path db;

  /// The first version of every key is there at this revision.
  private static String early;

  @BeforeAll
  static void write() throws IOException {
    List<Map.Entry<String, Bytes>> puts = new ArrayList<>();
    puts.add(Map.entry(WEB, recorded("deployment")));
    puts.add(Map.entry("/registry/deployments/test/web", recorded("deployment")));
    puts.add(Map.entry(TILL, recorded("secret")));
    puts.add(Map.entry("/registry/secrets/bank/safe", recorded("secret-encrypted")));
    puts.add(Map.entry("/registry/secrets/bank/torn", recorded("secret").slice(0, 400)));
    puts.add(Map.entry("/registry/deployments/bank/torn", recorded("deployment").slice(0, 30)));
    puts.add(Map.entry("/registry/secrets/test/plain", Bytes.ofUtf8("open-sesame")));
    puts.add(Map.entry(CART, cart("a")));
    puts.add(Map.entry("deploy/web", Bytes.ofUtf8("mine")));
    db = scratch.resolve("now.db");
    early = db + "@rev:" + (puts.size() + 1);
    puts.add(Map.entry(WEB, recorded("deployment-later")));
    puts.add(Map.entry(TILL, recorded("secret-later")));
    puts.add(Map.entry(CART, cart("\\u001b")));
    write(puts);
  }

  @Test
  void getShowsAnObjectAsKubectlDid() {
    String shown = run("get", early, "deployment/web", "-n", "shop").out();
    assertThat(shown)
        .startsWith("key       " + WEB + "\n")
        .endsWith(
            "value     Deployment, "
                + recorded("deployment").length()
                + " bytes\n---\n"
                + KubernetesFiles.text("deployment.yaml")
                    .replaceFirst("resourceVersion: .*", "resourceVersion: \"2\""));
    assertThat(run("get", early, "--kind=Deployments.apps", "--name=web", "-n=shop").out())
        .isEqualTo(shown);
    assertThat(run("get", early, WEB, "--show-managed-fields").out())
        .contains("  managedFields:\n");
  }

  @Test
  void aKeyOfThatNameIsMeant() {
    assertThat(run("get", db, "deploy/web", "-n", "shop").out()).endsWith("value     mine\n");
    assertThat(keys("deploy/web")).containsExactly("deploy/web");
    assertThat(run("diff", early, db, "deploy/web").out()).contains("0 changed", "1 the same");
  }

  @Test
  void anAmbiguousNameListsTheKeysAndAnAbsentOneIsNotFound() {
    assertThat(FireweedRun.of("get", db, "deployment/web").requireExit(2).err())
        .contains("matches 2 objects", "\n  " + WEB + "\n  /registry/deployments/test/web");
    assertThat(FireweedRun.of("get", db, "deployment/web", "-n", "bank").requireExit(5).err())
        .contains(
            "deployment/web --namespace bank does not exist at revision 13",
            "fireweed log " + db + " deployment/web --namespace bank");
    assertThat(FireweedRun.of("get", db).requireExit(2).err()).contains("KIND/NAME");
  }

  @Test
  void lsTakesFiltersNamesAndPrefixes() {
    assertThat(keys("-n", "shop")).containsExactly(WEB, TILL, CART);
    assertThat(keys("-n", "shop", "--kind", "secret", "--limit=1")).containsExactly(TILL);
    assertThat(keys("deployment/web")).containsExactly(WEB, "/registry/deployments/test/web");
    assertThat(keys("deployment/web", "--prefix", "/registry/deployments/s")).containsExactly(WEB);
    assertThat(keys("--prefix", "dep", "--prefix", "/registry/shop"))
        .containsExactly(CART, "deploy/web");
    assertThat(keys("/registry/secrets/", "--name", "torn"))
        .containsExactly("/registry/secrets/bank/torn");
  }

  @Test
  void aRepeatedSelectorMeansEachOfItsValues() {
    assertThat(keys("-n", "shop", "-n", "test", "--kind", "deploy", "--kind", "cart"))
        .containsExactly(WEB, "/registry/deployments/test/web", CART);
    assertThat(keys("--name", "till", "--name", "anns")).containsExactly(TILL, CART);
    assertThat(keys("deployment/web", "-n", "shop", "-n", "bank")).containsExactly(WEB);
  }

  @Test
  void tablesShowWhatStandsUnderTheKeyOfASecretIfAsked() {
    assertThat(run("log", db, "secret/plain", "--show-secrets").out()).contains("open-sesame");
    assertThat(run("diff", db + "@rev:1", db, "secret/plain", "--show-secrets").out())
        .contains("open-sesame");
  }

  @Test
  void aSnapshotSaysWhyItsEncryptedValuesAreNotShown() {
    assertThat(run("get", db, "secret/safe", "--show-secrets").err())
        .contains("cannot decrypt the secrets that are encrypted with the aesgcm key k1");
    assertThat(run("get", db, "secret/safe").err()).doesNotContain("decrypt");
  }

  @Test
  void diffShowsTheFieldsThatChangedAndCountsOnlyWhatIsSelected() {
    assertThat(run("diff", early, db, "deployment/web", "-n", "shop").lines())
        .endsWith(
            "    metadata.generation: 1 -> 3",
            "    spec.replicas: 2 -> 3",
            "    spec.template.spec.containers[name=web].image: \"web:1\" -> \"web:2\"",
            "0 added, 0 removed, 1 changed, 0 with one value and other revisions, 0 the same")
        .hasSize(5);
    assertThat(run("diff", early, db, "--kind=deploy", "-wjson").out())
        .contains(
            "{\"path\":\"spec.replicas\",\"before\":2,\"after\":3}", "\"object\":{\"apiVersion\"");
    assertThat(run("diff", early, db, "cart/anns").lines().get(1))
        .startsWith("    text: …" + "x".repeat(30) + "ax")
        .contains("… -> …" + "x".repeat(30) + "\\u001bx");
  }

  @Test
  void aSecretIsHiddenUnlessAskedFor() {
    for (List<Object> words :
        List.<List<Object>>of(
            List.of("get", early, "secret/till"),
            List.of("get", early, "secret/torn"),
            List.of("ls", early, "--values"),
            List.of("diff", early, db))) {
      assertThat(run(words.toArray()).out()).doesNotContain("sesame", SESAME);
      List<Object> asking = new ArrayList<>(words);
      asking.add("--show-secrets");
      assertThat(run(asking.toArray()).out()).contains("open-sesame");
    }
    assertThat(run("diff", early, db).out())
        .contains("data.pin: (hidden, 11 bytes) -> (hidden, 11 bytes)");
    assertThat(run("diff", db + "@rev:1", db).out()).contains("an undecodable Secret, 400 bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get EARLY secret/till",
        "get EARLY secret/torn",
        "get EARLY secret/plain",
        "ls EARLY --values",
        "log DB secret/till",
        "log DB secret/plain",
        "diff EARLY DB",
        "diff DB@rev:1 DB",
        "inspect DB --bucket key"
      })
  void noFieldHasASecretUnlessItIsAskedFor(String line) {
    String words = line.replace("EARLY", early).replace("DB", db.toString());
    for (String format : List.of(" -w table", " -w json")) {
      assertThat(withBase64Decoded(words + format)).doesNotContain("sesame", SESAME);
    }
    assertThat(withBase64Decoded(words + " -w json --show-secrets")).contains("open-sesame");
  }

  private static String withBase64Decoded(String words) {
    return Pattern.compile("_base64\":\"([^\"]*)")
        .matcher(run((Object[]) words.split(" ")).out())
        .replaceAll(found ->
            Matcher.quoteReplacement(
                Bytes.of(Base64.getDecoder().decode(found.group(1))).toUtf8()));
  }

  @Test
  void jsonSaysThatAValueIsHiddenAndValueOnlyStaysRaw() {
    assertThat(run("get", early, TILL, "--value-only").out())
        .isEqualTo(recorded("secret").toUtf8());
    assertThat(run("get", early, TILL, "-wjson").out())
        .contains("\"value_hidden\":true", "\"data\":{\"pin\":\"(hidden, 11 bytes)\"}");
    assertThat(run("get", early, WEB, "-wjson").out())
        .contains(Base64.getEncoder().encodeToString(recorded("deployment").toArray()))
        .doesNotContain("value_hidden");
  }

  @Test
  void encryptedAndDamagedValuesAreCalledSo() {
    assertThat(run("ls", db, "-n", "bank", "--values").out())
        .contains(
            "safe = encrypted with aesgcm, key k1, ",
            "torn = undecodable (protobuf: offset ",
            "k8s\\x00");
    assertThat(run("ls", db, "-n", "bank", "--values", "-wjson").out())
        .contains(
            "\"encrypted\":{\"provider\":\"aesgcm\",\"key_name\":\"k1\"}",
            "\"undecodable\":\"protobuf")
        .doesNotContain("\"object\"");
  }

  private static FireweedRun run(Object... words) {
    return FireweedRun.of(words).requireExit(0);
  }

  private static List<String> keys(String... words) {
    List<Object> all = new ArrayList<>(List.of("ls", db));
    all.addAll(List.of(words));
    return run(all.toArray()).lines().stream()
        .skip(1)
        .map(line -> line.replaceFirst(".* ", ""))
        .toList();
  }

  private static Bytes recorded(String name) {
    return Bytes.of(KubernetesFiles.bytes(name + ".bin"));
  }

  private static Bytes cart(String middle) {
    String half = "x".repeat(200);
    return Bytes.ofUtf8(
        "{\"apiVersion\":\"shop.test/v1\",\"kind\":\"Cart\",\"text\":\""
            + half
            + middle
            + half
            + "\"}");
  }

  private static void write(List<Map.Entry<String, Bytes>> puts) throws IOException {
    try (DiskFile file = new LocalDisk().create(db)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      for (EtcdBucket bucket : EtcdBucket.values()) {
        writer.startBucket(bucket.bytes());
        if (bucket == EtcdBucket.KEY) {
          writeRows(writer, puts);
        } else if (bucket == EtcdBucket.META) {
          writer.add(
              MetaKey.CONSISTENT_INDEX.bytes().segment(), MetaRows.encodeNumber(20).segment());
        }
      }
      BulkWriter.appendDigest(file, writer.finish());
    }
  }

  private static void writeRows(BulkWriter writer, List<Map.Entry<String, Bytes>> puts)
      throws IOException {
    Map<String, Long> created = new HashMap<>();
    long revision = 1;
    for (Map.Entry<String, Bytes> put : puts) {
      created.putIfAbsent(put.getKey(), ++revision);
      long first = created.get(put.getKey());
      KeyValue row =
          new KeyValue(
              Bytes.ofUtf8(put.getKey()),
              first,
              revision,
              first == revision ? 1 : 2,
              put.getValue(),
              0);
      writer.add(RevisionKey.put(Revision.of(revision)).encode().segment(), row.encode().segment());
    }
  }
}
