package io.fireweed.it.node.plans;

import static io.fireweed.fixtures.ApiServerKey.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ApiServerKey;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.SuccessorScenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `doctor`, drills, recoveries and `put-back` say about values that Kubernetes has encrypted,
/// where no API server runs on the member's machine. `EncryptedSecretsIT` has a real one.
@Tag("recovery")
@Tag("release")
class SecretKeysIT extends SuccessorScenarios {
  private static final String MISSING = "[api-server-key-missing]";
  private static final String SECRET = "/registry/secrets/shop/till";
  private static final ApiServerKey KEY = new ApiServerKey("aescbc", "k1", 1);
  private static final ApiServerKey NAMESAKE = new ApiServerKey("aescbc", "k1", 2);
  private static final ApiServerKey NEXT = new ApiServerKey("aesgcm", "k2", 3);

  private Path keyFile;

  @BeforeEach
  void oneMember() throws IOException {
    site.size = 1;
    encrypt();
    keyFile = site.folder.resolve("encryption.yaml");
  }

  private void begin() {
    m1.start();
    site.write("base");
  }

  private void put(String key, ApiServerKey with) {
    put(key, Bytes.of(with.encrypt(key)));
  }

  private void put(String key, Bytes value) {
    m1.ask(client -> client.put(Bytes.ofUtf8(key), value));
  }

  private void saveKeys(ApiServerKey... keys) throws IOException {
    Files.writeString(keyFile, configuration(keys));
    m1.settings = "files: ['" + keyFile + "']";
    site.backup(m1);
  }

  private Call doctor(String more) {
    return m1.fireweed("doctor" + identity + more);
  }

  private Call drill(String more) {
    return m1.fireweed("drill @latest --etcd none" + identity + more);
  }

  private Call recover(String more) throws IOException {
    site.lose(m1);
    site.awaitStaleBackup();
    return m1.node("recover" + identity + more);
  }

  @Test
  void aKeyInNoSavedFileIsAFindingEverywhereAndEtcdComesBack() throws IOException {
    begin();
    put(SECRET, KEY);
    m1.put("/registry/configmaps/shop/plain");
    site.backup(m1);

    doctor("").ends(3, MISSING, "the aescbc key k1", "not ready");
    assertThat(drill("").ends(3, MISSING, SECRET, "--keys-elsewhere").text())
        .doesNotContain("PROVEN");
    drill(" -w json").ends(3, "\"verdict\":\"unreadable\"");
    m1.fireweed("doctor").ends(0, "Secrets were not checked");
    m1.fireweed(
            "restore @latest --members m1=%s --output-dir %s --dry-run%s"
                .formatted(m1.peerUrl, site.folder.resolve("restored"), identity))
        .ends(3, "warning: " + MISSING);
    String extract = "extract @latest --bump none%s --output %s".formatted(identity, site.folder);
    m1.fireweed(extract + "/all.db").ends(3, "warning: " + MISSING);
    m1.fireweed(extract + "/part.db --prefix /registry/configmaps/").ends(0);
    recover("").ends(3, MISSING);
    assertThat(m1.keys()).containsKey(SECRET);
  }

  @Test
  void aSavedKeyOfTheSameNameProvesNothing() throws IOException {
    begin();
    site.backup(m1);
    m1.put("/bootstrap/deleted-again");
    m1.delete("/bootstrap/deleted-again");
    put(SECRET, KEY);
    saveKeys(NAMESAKE);

    doctor("").ends(3, MISSING, "does not decrypt", "do not restart");
    drill("").ends(3, MISSING);
  }

  @Test
  void savedKeysDecryptWhatIsAliveAndNothingOfItIsPrinted() throws IOException {
    begin();
    site.backup(m1);
    put("/registry/secrets/shop/deleted", NAMESAKE);
    m1.delete("/registry/secrets/shop/deleted");
    put(SECRET, NAMESAKE);
    put(SECRET, KEY);
    put("/registry/secrets/shop/next", NEXT);
    saveKeys(NEXT, KEY);

    List<Call> calls =
        List.of(
            doctor("").ends(0, "the saved keys decrypt"),
            drill("").ends(0, "2 values, with the saved keys", "PROVEN"),
            recover("").ends(0, "fireweed files restore", keyFile.toString()));
    for (Call call : calls) {
      assertThat(call.text())
          .doesNotContain(
              MISSING, ApiServerKey.CONTENT, Base64.getEncoder().encodeToString(KEY.secret()));
    }
  }

  @Test
  @Tag("soak")
  void aDrillFindsOneBadValueAmongHundreds() throws IOException {
    begin();
    for (int i = 0; i < 200; i++) {
      put(SECRET + i, i == 101 ? NAMESAKE : KEY);
    }
    saveKeys(KEY);

    drill("").ends(3, "199 values", SECRET + 101);
  }

  @Test
  void aKeyThatOnlyEarlierFilesHaveIsFoundThere() throws IOException {
    begin();
    put(SECRET, KEY);
    saveKeys(KEY);
    saveKeys(NAMESAKE);

    drill("").ends(0, "warning: " + MISSING, "only earlier files");
    assertThat(copy(doctor("").ends(3, MISSING))).hasContent(configuration(KEY));
    recover("").ends(3, MISSING, "only earlier files", "fireweed files restore");
  }

  @Test
  void aFileWithWhichNoApiServerStartsDoesNotCount() throws IOException {
    begin();
    put(SECRET, KEY);
    Files.writeString(
        keyFile, configuration(NEXT, KEY).replaceFirst("secret: [^}]*", "secret: c2hvcnQ="));
    m1.settings = "files: ['" + keyFile + "']";
    site.backup(m1);

    doctor("").ends(3, MISSING, "a wrong length");
  }

  @Test
  void objectsFromBeforeTheEncryptionNeedTheProviderIdentity() throws IOException {
    begin();
    put(SECRET, Bytes.ofUtf8("k8s\0\n\f\n\2v1\22\6Secret\22\0"));
    saveKeys(KEY);
    doctor("").ends(0);
    long revision = m1.header().getRevision();
    Files.writeString(keyFile, configuration(KEY).replace("      - identity: {}\n", ""));
    site.backup(m1);

    doctor("").ends(3, Code.CLIENTS_NEED_ATTENTION, "identity: {}");
    recover("").ends(3, Code.CLIENTS_NEED_ATTENTION, "identity: {}");
    site.backup(m1);
    m1.delete(SECRET);
    m1.fireweed("put-back @rev:%d --key %s --confirm%s".formatted(revision, SECRET, identity))
        .ends(4, Code.PUT_BACK_WOULD_HARM, "identity: {}");
  }

  @Test
  void underAWildcardOnlyThePlainObjectsThatAnApiServerReadsAreAFinding() throws IOException {
    begin();
    Bytes object = Bytes.ofUtf8("{\"metadata\":{\"uid\":\"u\"}}");
    List.of("ranges/serviceips", "podsecuritypolicy/old", "retired/a/b", "a.org/widgets/a/b")
        .forEach(leftover -> put("/registry/" + leftover, object));
    put(SECRET, KEY);
    Files.writeString(
        keyFile,
        configuration(KEY).replace("[secrets]", "['*.*']").replace("      - identity: {}\n", ""));
    m1.settings = "files: ['" + keyFile + "']";
    site.backup(m1);
    doctor("").ends(0, "the saved keys decrypt");

    put("/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.a.org", KEY);
    site.backup(m1);
    doctor("").ends(3, "identity is missing for widgets");
  }

  @Test
  void putBackSeesADroppedVersionThroughTheEncryption() throws IOException {
    String widget = "/registry/a.org/widgets/shop/one";
    begin();
    putEncrypted(widget, "{'apiVersion':'a.org/v1alpha1','kind':'Widget'}");
    Files.writeString(keyFile, configuration(KEY).replace("[secrets]", "['*.*']"));
    m1.settings = "files: ['" + keyFile + "']";
    site.backup(m1);
    long revision = m1.header().getRevision();
    m1.delete(widget);
    putEncrypted(
        "/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.a.org",
        "{'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','spec':{'versions':[{'name':'v1'}]}}");

    m1.fireweed("put-back @rev:%d --key %s --confirm%s".formatted(revision, widget, identity))
        .ends(4, Code.PUT_BACK_WOULD_HARM, "a.org/v1alpha1");
  }

  private void putEncrypted(String key, String json) {
    put(key, Bytes.of(KEY.encrypt(key, Bytes.ofUtf8(json.replace('\'', '"')).toArray())));
  }

  /// Follows the printed `files restore`. {@return the file that it has written}
  private Path copy(Call hinting) {
    Path root = site.folder.resolve("aside");
    m1.follow(hinting, "files restore", Map.of("saved-keys", root.toString())).ends(0);
    return root.resolve(Path.of("/").relativize(keyFile));
  }

  @Test
  void theFlagAndTheSettingSayThatTheKeysAreElsewhere() throws IOException {
    begin();
    put(SECRET, KEY);
    site.backup(m1);
    String unchecked = "not checked: their keys are kept outside";

    doctor(" --keys-elsewhere").ends(0, unchecked);
    drill(" --keys-elsewhere").ends(0, unchecked);
    site.clusterSettings = ", api-server-keys: Elsewhere";
    doctor("").ends(0, unchecked);
    drill("").ends(0, unchecked);
    site.backup(m1);
    site.clusterSettings = "";
    // The backups have recorded it for machines without that configuration.
    drill("").ends(0, unchecked);
    site.backup(m1);
    drill("").ends(3, MISSING);
    recover(" --keys-elsewhere").ends(0, unchecked);
  }

  @ParameterizedTest
  @CsvSource({
    "/registry/secrets/a/b, k8s:enc:kms:v2:vault:x, , plugin",
    "/tenant-1/secrets/a/b, k8s:enc:aescbc:v1:k1:x, , tenant",
    "/registry/secrets/a/b, k8s:enc:aescbc:v1:k1:x, /bootstrap/0123456789ab, inside the db",
    "/registry/secrets/a/b, k8s:enc:aescbc:v1:k1:x, , unencrypted repository"
  })
  @ReleaseCases({1, 2, 3})
  void whatTheBackupsCannotShowIsNotChecked(String key, String value, String beside, String why)
      throws IOException {
    if (why.startsWith("unencrypted")) {
      site.settings = "";
      identity = "";
    }
    begin();
    put(key, Bytes.ofUtf8(value));
    Optional.ofNullable(beside).ifPresent(m1::put);
    site.backup(m1);

    doctor("").ends(0, "not checked", why);
    drill("").ends(0, "PROVEN", "not checked", why);
    recover("").ends(0, "not checked", why);
  }

  @Test
  void aSnapshotIsNotCheckedEvenIfItWasImported() throws IOException {
    begin();
    put(SECRET, KEY);
    Path snapshot = site.folder.resolve("snapshot.db");
    m1.etcdctl("snapshot save " + snapshot).requireSuccess();

    m1.fireweed("drill --etcd none " + snapshot).ends(0, "PROVEN", "not checked", "a snapshot");
    m1.delete(SECRET);
    m1.fireweed(
            "put-back %s --key %s --confirm --undo-file %s"
                .formatted(snapshot, SECRET, site.folder.resolve("undo")))
        .ends(0, "not checked");
    m1.fireweed("init").ends(0);
    m1.fireweed("import " + snapshot + " " + site.repository + identity).ends(0);
    drill("").ends(0, "not checked", "an imported snapshot");
  }

  @Test
  void aScheduledDrillFailsUntilTheKeyIsSaved() throws IOException {
    begin();
    put(SECRET, KEY);
    site.backup(m1);
    site.settings =
        site.settings.replace("}", ", identity-file: '" + site.folder.resolve("kit") + "'}")
            + "\ndrill: {every: 2s, etcd: '%s'}".formatted(m1.kind.programs().etcd());
    agents.add(m1.agent());

    agents.getLast().await(all -> all.drill().isPresent() && !all.warnings().isEmpty());
    m1.fireweed("status").ends(3, MISSING, "drill-not-passed");
    agents.removeLast().close();
    saveKeys(KEY);
    agents.add(m1.agent());
    agents.getLast().await(all -> all.drill().isPresent() && all.warnings().isEmpty());
    assertThat(m1.fireweed("status").text()).doesNotContain("drill-not-passed");
  }

  /// {@return the command that puts a deleted Secret back}
  private String deleteTheSecret() throws IOException {
    begin();
    put(SECRET, KEY);
    saveKeys(KEY);
    long revision = m1.header().getRevision();
    m1.delete(SECRET);
    return "put-back @rev:%d --key %s --confirm --undo-file %s%s"
        .formatted(revision, SECRET, site.folder.resolve("undo"), identity);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void putBackRefusesAfterARotationUnderTheSameName(boolean isSaved, boolean isUsed)
      throws IOException {
    String putBack = deleteTheSecret();
    if (isUsed) {
      put("/registry/secrets/other/new", NAMESAKE);
    }
    if (isSaved) {
      saveKeys(NAMESAKE);
    }

    Call refused = m1.fireweed(putBack).ends(4, Code.PUT_BACK_WOULD_HARM);
    assertThat(m1.keys()).doesNotContainKey(SECRET);
    assertThat(copy(refused)).hasContent(configuration(KEY));
    m1.fireweed(putBack + " --force").ends(0);
  }

  @Test
  @Tag("soak")
  void putBackNamesTheOldKeyAfterARotationAndWorksOnceThatIsBack() throws IOException {
    String putBack = deleteTheSecret();
    put("/registry/secrets/other/new", NEXT);
    saveKeys(NEXT);

    assertThat(copy(m1.fireweed(putBack).ends(4, Code.PUT_BACK_WOULD_HARM)))
        .hasContent(configuration(KEY));
    saveKeys(NEXT, KEY);
    m1.fireweed(putBack).ends(0);
    assertThat(m1.keys()).containsKey(SECRET);
  }
}
