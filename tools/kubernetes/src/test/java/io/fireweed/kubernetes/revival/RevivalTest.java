package io.fireweed.kubernetes.revival;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.value.ObjectVersions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("undo")
class RevivalTest {
  private static final String SHOP = "namespaces/shop";
  private static final String WEB = "deployments/shop/web";
  private static final String SET = "replicasets/shop/web-1";
  private static final String POD = "pods/shop/web-1-a";
  private static final String SECRET = "secrets/shop/login";
  private static final String CRD = "apiextensions.k8s.io/customresourcedefinitions/widgets.a.org";
  private static final String WIDGET = "a.org/widgets/shop/one";
  private static final String TERMINATING = ",\"deletionTimestamp\":\"2026-01-01T00:00:00Z\"";
  private static final String ON_NODE = "'spec':{'nodeName':'n1'}";
  private static final String VOLUME = "persistentvolumes/v";
  private static final String CLAIM = "persistentvolumeclaims/shop/data";
  private static final long POINT = 10;
  private static final Instant NOW = Instant.parse("2026-01-01T01:00:00Z");

  private static final class Keys implements Keyspace {
    private final TreeMap<Bytes, KeyValue> rows = new TreeMap<>();

    /// An object whose uid is its name.
    void object(String name, String more) {
      put(name, "{\"metadata\":{\"uid\":\"" + name + "\"" + more + "}}", 1);
    }

    /// The same with further fields, in which `'` stands for `"`.
    void object(String name, String more, String fields) {
      put(
          name,
          "{'kind':'Thing','apiVersion':'v1','metadata':{'uid':'%s'%s},%s}"
              .formatted(name, more, fields)
              .replace('\'', '"'),
          1);
    }

    void put(String name, String value, long revision) {
      rows.put(key(name), new KeyValue(key(name), revision, revision, 1, Bytes.ofUtf8(value), 0));
    }

    @Override
    public void find(List<Bytes> keys, Consumer<KeyValue> found) {
      keys.stream().filter(rows::containsKey).map(rows::get).forEach(found);
    }

    @Override
    public void scan(Bytes prefix, Predicate<KeyValue> goesOn) {
      boolean _ =
          rows.tailMap(prefix).values().stream()
              .allMatch(row -> row.key().startsWith(prefix) && goesOn.test(row));
    }
  }

  private final Keys past = new Keys();
  private final Keys living = new Keys();
  private Revival.Existing existing = Revival.Existing.KEPT;

  RevivalTest() {
    List.of(SHOP, WEB, CRD, WIDGET, "events/shop/e", "persistentvolumes/v")
        .forEach(name -> past.object(name, ""));
    past.object(SET, ownedBy(WEB));
    past.object(POD, ownedBy(SET));
    past.put(SECRET, "k8s:enc:aesgcm:v1:k1:xyz", 1);
    living.rows.putAll(past.rows);
  }

  private static String ownedBy(String owner) {
    return ",\"ownerReferences\":[{\"uid\":\"" + owner + "\"}]";
  }

  private static Bytes key(String name) {
    return Bytes.ofUtf8("/registry/" + name);
  }

  private void delete(String... names) {
    Stream.of(names).map(RevivalTest::key).forEach(living.rows::remove);
  }

  private Revival.Outcome decide(String name) {
    Revival revival = new Revival(past, living, POINT, existing, NOW);
    assertThat(revival.choose(past.rows.get(key(name)), Revival.Asked.BY_NAME)).isTrue();
    return revival.decide();
  }

  /// {@return the stages, parted by `>`; a `*` marks what is written without its owners}
  private String order(String name) {
    return decide(name).placements().stream()
        .collect(
            Collectors.groupingBy(
                Placement::stage,
                TreeMap::new,
                Collectors.mapping(
                    one ->
                        one.key().toUtf8().replaceFirst(".*/", "")
                            + (one.manner() == Manner.ORPHANED ? "*" : ""),
                    Collectors.joining(" "))))
        .values()
        .stream()
        .collect(Collectors.joining(" > "));
  }

  @Test
  void intoAnAbsentNamespaceOwnersGoFirstAndTheNamespaceLast() {
    delete(SHOP, WEB, SET, POD, SECRET, WIDGET, "events/shop/e");
    assertThat(order(SHOP)).isEqualTo("one web > web-1 > web-1-a > login > shop");
    assertThat(decide(WEB).hazards())
        .singleElement()
        .satisfies(hazard -> assertThat(hazard.text()).contains("namespace/shop is gone"));
    assertThat(order(WEB)).isEmpty();

    delete(CRD);
    assertThat(order(SHOP)).isEqualTo("web-1-a* > web-1* > one web > widgets.a.org login > shop");
  }

  @Test
  void amongControllersDependantsGoFirstWithoutTheirOwners() {
    delete(WEB, SET, POD, SECRET);
    assertThat(order(WEB)).isEqualTo("web-1-a* > web-1* > web").isEqualTo(order(POD));
    assertThat(decide(WEB).hazards())
        .singleElement()
        .satisfies(hazard -> assertThat(hazard.text()).contains("1 Secret of namespace shop"));
  }

  @Test
  void aSecondCallGivesOwnersBackAndOnlyToWhatWasPutBack() {
    living.object(POD, "");
    assertThat(order(POD)).isEqualTo("web-1-a");
    Stream.of(WEB, SET, POD)
        .forEach(name -> living.put(name, "{\"metadata\":{\"uid\":\"" + name + "\"}}", POINT + 1));
    assertThat(order(WEB)).isEqualTo("web web-1-a* web-1*");
  }

  @Test
  void aSecondCallBringsWhatTheFirstObjectNeeded() {
    delete(WEB, SET, CRD);
    Stream.of(POD, WIDGET)
        .forEach(name -> living.put(name, "{\"metadata\":{\"uid\":\"" + name + "\"}}", POINT + 1));
    assertThat(order(POD)).isEqualTo("web-1* > web web-1-a*");
    assertThat(order(WIDGET)).isEqualTo("one > widgets.a.org");
  }

  @Test
  void aLivingObjectIsNotGivenAnOwnerThatIsNotThere() {
    existing = Revival.Existing.OVERWRITTEN;
    living.object(SET, "");
    assertThat(order(WEB)).isEqualTo("web web-1");
    delete(WEB);
    assertThat(order(SET)).isEqualTo("web-1* > web").isEqualTo(order(WEB));
    living.put(WEB, "{\"metadata\":{\"uid\":\"another\"}}", POINT + 1);
    assertThat(decide(SET).omissions()).containsOnlyKeys(key(SET));
  }

  @Test
  void aNamespaceThatWasCreatedAnewIsNeverRemovedAndADependantOneStaysOut() {
    existing = Revival.Existing.OVERWRITTEN;
    delete(WEB, SET, POD);
    living.put(SHOP, "{\"metadata\":{\"uid\":\"another\"}}", POINT + 1);
    assertThat(order(SHOP)).isEqualTo("web-1-a* > web-1* > web shop");
    assertThat(decide(SHOP).placements()).noneMatch(one -> one.manner() == Manner.GATE);

    past.object("tenants/acme", "");
    past.object(SHOP, ownedBy("tenants/acme"));
    delete(SHOP);
    assertThat(order("tenants/acme")).isEqualTo("acme");
    assertThat(decide("tenants/acme").omissions()).containsOnlyKeys(key(SHOP));
  }

  @Test
  void aDefinitionBringsItsObjectsAndFollowsThem() {
    delete(CRD, WIDGET);
    assertThat(order(CRD)).isEqualTo("one > widgets.a.org").isEqualTo(order(WIDGET));
  }

  @Test
  void aTerminatingNamespaceTakesOverwrite() {
    delete(WEB, SET, POD);
    living.object(SHOP, TERMINATING);
    assertThat(decide(SHOP).hazards())
        .extracting(Hazard::weight)
        .containsExactly(Hazard.Weight.OBSTACLE);
    assertThat(order(WEB)).isEmpty();
    existing = Revival.Existing.OVERWRITTEN;
    assertThat(order(SHOP)).isEqualTo("one web > web-1 > web-1-a > login > shop");

    past.object(SHOP, TERMINATING);
    assertThat(decide(SHOP).hazards().getFirst().text()).contains("choose an earlier one");
  }

  @Test
  void whatBelongedToAReplacedOwnerStaysOut() {
    delete(SET, POD);
    living.put(WEB, "{\"metadata\":{\"uid\":\"another\"}}", POINT + 1);
    assertThat(decide(POD).omissions()).containsOnlyKeys(key(SET), key(POD));
    existing = Revival.Existing.OVERWRITTEN;
    assertThat(decide(POD).placements()).noneMatch(Placement::overwrites);
    assertThat(order(WEB)).isEqualTo("web-1-a* > web-1* > web");
  }

  @Test
  void ownersInACircleEnd() {
    past.object(WEB, ownedBy(POD));
    delete(WEB, SET, POD);
    assertThat(decide(WEB).placements())
        .hasSize(3)
        .allMatch(one -> one.manner() == Manner.ORPHANED);
  }

  @Test
  void eventsAndVolumesGoBackOnlyByNameAndOtherValuesAreNoObjects() {
    living.rows.clear();
    past.put("jobs/mine/one", "not of Kubernetes", 1);
    Revival revival = new Revival(past, living, POINT, existing, NOW);
    assertThat(
            past.rows.values().stream()
                .filter(row -> !revival.choose(row, Revival.Asked.AMONG_OTHERS))
                .map(KeyValue::key))
        .containsExactly(key("jobs/mine/one"));
    assertThat(revival.decide().omissions())
        .containsOnlyKeys(key("events/shop/e"), key("persistentvolumes/v"));
    assertThat(order("persistentvolumes/v")).isEqualTo("v");
  }

  @Test
  void aKeyThatNoLivingValueUsesIsGraveWhereOthersWouldSuffer() {
    Hazards hazards = new Hazards(living, new UnknownKeys());
    hazards.note(
        ObjectKey.find(key(SECRET)).orElseThrow(),
        past.rows.get(key(SECRET)).value(),
        Optional.empty());
    assertThat(hazards.find()).isEmpty();
    delete(SECRET);
    assertThat(hazards.find()).extracting(Hazard::weight).containsExactly(Hazard.Weight.WARNING);
    living.put("secrets/other/login", "k8s:enc:aesgcm:v1:k2:xyz", 1);
    assertThat(hazards.find()).extracting(Hazard::weight).containsExactly(Hazard.Weight.GRAVE);
  }

  @Test
  void aPodWithoutContainersIsLeftToItsControllerUnlessItHadFinished() {
    past.object(POD, controlledBy(SET), ON_NODE);
    delete(WEB, SET, POD);
    assertThat(order(WEB)).isEqualTo("web-1* > web");
    assertThat(decide(POD).hazards())
        .extracting(Hazard::weight)
        .containsExactly(Hazard.Weight.UNMET);
    past.object(POD, controlledBy(SET), ON_NODE + ",'status':{'phase':'Succeeded'}");
    assertThat(order(WEB)).isEqualTo("web-1-a* > web-1* > web");
  }

  @Test
  void aTerminatingPodIsNeverOverwritten() {
    existing = Revival.Existing.OVERWRITTEN;
    living.object(SHOP, TERMINATING);
    living.object(POD, TERMINATING, ON_NODE);
    past.object(POD, controlledBy(SET), "'spec':{}");
    assertThat(decide(SHOP).placements())
        .map(Placement::key)
        .contains(key(SET))
        .doesNotContain(key(POD));
    past.object(POD, "", "'spec':{'restartPolicy':'Never'}");
    assertThat(decide(SHOP).placements().getLast().manner()).isEqualTo(Manner.AFTER_SHUTDOWN);
    assertThat(decide(SHOP).hazards().getFirst().text()).contains("may come back as Failed");
  }

  @Test
  void aNamedNamespaceRescuesWhatItsDeletionHasNotReachedYet() {
    existing = Revival.Existing.OVERWRITTEN;
    living.object(SHOP, TERMINATING);
    living.put(SECRET, "k8s:enc:aesgcm:v1:k1:newer", POINT + 1);
    assertThat(decide(SHOP).placements())
        .filteredOn(one -> one.manner() == Manner.RESCUED)
        .map(Placement::key)
        .containsExactly(key(WIDGET), key(WEB), key(SET));
  }

  @Test
  void anOwnerIsNotRemovedWhileSomethingDependsOnIt() {
    List<KeyValue> set = List.of(living.rows.get(key(SET)));
    assertThat(Workloads.withoutDependants(set, living)).isEmpty();
    living.object(POD, ownedBy(SET) + TERMINATING);
    assertThat(Workloads.withoutDependants(set, living)).isEqualTo(set);
    living.object(CLAIM, ownedBy(SET));
    assertThat(Workloads.withoutDependants(set, living)).isEmpty();
  }

  @Test
  void aTokenBringsItsAccountAndFollowsIt() {
    past.object("serviceaccounts/shop/robot", "");
    past.object(
        SECRET,
        ",'annotations':{'kubernetes.io/service-account.name':'robot'}",
        "'type':'kubernetes.io/service-account-token'");
    delete(SECRET);
    assertThat(order(SECRET)).isEqualTo("robot > login");
  }

  @Test
  void aVolumeThatIsNotRetainedNeedsAClaimThatStays() {
    past.object(VOLUME, "", volume("Delete"));
    past.object(CLAIM, "");
    delete(VOLUME);
    assertThat(isGrave(VOLUME)).isTrue();
    assertThat(isGrave(VOLUME, CLAIM)).isFalse();
    living.object(CLAIM, TERMINATING);
    assertThat(isGrave(VOLUME)).isTrue();
    living.object(CLAIM, "");
    assertThat(isGrave(VOLUME)).isFalse();
    living.object(SHOP, TERMINATING);
    assertThat(isGrave(VOLUME)).isTrue();
    past.object(VOLUME, "", volume("Retain"));
    assertThat(isGrave(VOLUME)).isFalse();
  }

  @Test
  void noOtherWriteLeadsToTheDeletionOfAVolume() {
    living.object(VOLUME, "", volume("Delete"));
    living.object(CLAIM, "", "'spec':{'volumeName':'v'}");
    past.object(SHOP, TERMINATING);
    assertThat(isGrave(SHOP)).as("a reversal lets the namespace terminate again").isTrue();

    String db = "statefulsets/shop/db";
    String spec =
        "'spec':{'persistentVolumeClaimRetentionPolicy':{'whenScaled':'Delete'},'replicas':";
    past.object(db, "", spec + "1}");
    living.object(db, "", spec + "1}");
    assertThat(isGrave(db)).isFalse();
    living.object(db, "", spec + "2}");
    assertThat(isGrave(db)).isTrue();

    past.rows.remove(key(db));
    living.object(CLAIM, ownedBy(db), "'spec':{'volumeName':'v'}");
    assertThat(isGrave(db)).as("the claim is collected with its owner").isTrue();
  }

  @Test
  void anEncryptedClaimIsNotReplacedWhileItsVolumeMayBeDeleted() {
    living.put(CLAIM, "k8s:enc:aesgcm:v1:k1:recreated", POINT + 1);
    assertThat(isGrave(CLAIM)).as("no volume names it").isFalse();
    living.object(VOLUME, "", volume("Delete"));
    assertThat(isGrave(CLAIM)).as("deleted").isTrue();
    past.put(CLAIM, "k8s:enc:aesgcm:v1:k1:old", 1);
    assertThat(isGrave(CLAIM)).as("replaced").isTrue();
    living.object(VOLUME, "", volume("Retain"));
    assertThat(isGrave(CLAIM)).isFalse();
    living.put(VOLUME, "k8s:enc:aesgcm:v1:k1:volume", 1);
    assertThat(isGrave(CLAIM)).isTrue();
    delete(CLAIM);
    assertThat(isGrave(CLAIM)).as("created").isFalse();
  }

  @Test
  void kmsKeysOfOnePluginAreToldApart() {
    past.put(SECRET, "k8s:enc:kms:v2:vault:\n\1a\22\3old", 1);
    living.put(SECRET, "k8s:enc:kms:v2:vault:\n\1b\22\3old", 1);
    assertThat(isGrave(SECRET)).isFalse();
    living.put(SECRET, "k8s:enc:kms:v2:vault:\n\1b\22\3new", 1);
    assertThat(isGrave(SECRET)).isTrue();
  }

  @Test
  void withoutAConfigurationAPlainValueIsGraveIfAllExistingOnesAreEncrypted() {
    delete(WEB);
    assertThat(isGrave(WEB)).isFalse();
    living.put("deployments/a/new", "k8s:enc:aesgcm:v1:k1:xyz", 1);
    assertThat(isGrave(WEB)).isTrue();
    living.object("deployments/b/old", "");
    assertThat(isGrave(WEB)).isFalse();
  }

  @Test
  void aCustomObjectNeedsItsVersionInTheDefinitionThatRemains() {
    past.put(CRD, definition("v1alpha1"), 1);
    past.put(WIDGET, stored("a.org/v1alpha1", "Widget", ""), 1);
    living.put(CRD, definition("v1"), 1);
    delete(WIDGET);
    assertThat(isGrave(WIDGET)).isTrue();
    assertThat(isGrave(WIDGET, CRD)).isFalse();
    living.put("a.org/widgets/shop/new", stored("a.org/v1", "Widget", ""), 1);
    assertThat(isGrave(WIDGET, CRD)).as("the old CRD lacks the version of a new object").isTrue();
    living.put(CRD, definition("v1", "v1alpha1"), 1);
    assertThat(isGrave(WIDGET)).isFalse();
  }

  @Test
  void aRemovedBuiltInVersionIsGraveOnlyInAClusterThatIsKnownToLackIt() {
    String claim = "resourceclaims/shop/gpu";
    past.put(claim, stored("resource.k8s.io/v1alpha3", "ResourceClaim", ""), 1);
    living.object("apiregistration.k8s.io/apiservices/v1beta1.resource.k8s.io", "");
    assertThat(isGrave(claim)).isFalse();
    living.object("apiregistration.k8s.io/apiservices/v1.resource.k8s.io", "");
    assertThat(isGrave(claim)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"'', true", "0, false", "3659, false", "3660, true"})
  void aFinishedJobAndItsPodsStayOutIfItsTtlIsOverWithinAMinute(String ttl, boolean comesBack) {
    String job = "jobs/shop/once";
    past.object(
        job,
        "",
        "'spec':{%s},'status':{'conditions':[{'type':'Failed','status':'True','lastTransitionTime':'2026-01-01T00:00:00Z'}]}"
            .formatted(ttl.isEmpty() ? "" : "'ttlSecondsAfterFinished':" + ttl));
    past.object(POD, controlledBy(job), "'status':{'phase':'Failed'}");
    delete(SHOP, POD);

    assertThat(decide(SHOP).placements())
        .filteredOn(one -> List.of(key(job), key(POD)).contains(one.key()))
        .hasSize(comesBack ? 2 : 0);
  }

  private static String definition(String... versions) {
    return stored(
        "apiextensions.k8s.io/v1",
        "CustomResourceDefinition",
        Stream.of(versions)
            .map("{'name':'%s'}"::formatted)
            .collect(Collectors.joining(",", "'versions':[", "]")));
  }

  private static String stored(String apiVersion, String kind, String spec) {
    return "{'apiVersion':'%s','kind':'%s','metadata':{'uid':'u'},'spec':{%s}}"
        .formatted(apiVersion, kind, spec)
        .replace('\'', '"');
  }

  private static String controlledBy(String owner) {
    return ",'ownerReferences':[{'controller':true,'uid':'" + owner + "'}]";
  }

  private static String volume(String policy) {
    return "'spec':{'persistentVolumeReclaimPolicy':'%s','claimRef':{'namespace':'shop','name':'data','uid':'%s'}}"
        .formatted(policy, CLAIM);
  }

  /// {@return whether it takes `--force` to make some keys what they are in the point}
  private boolean isGrave(String... names) {
    Hazards hazards = new Hazards(living, new UnknownKeys());
    for (String name : names) {
      hazards.note(
          ObjectKey.find(key(name)).orElseThrow(),
          past.find(key(name)).map(KeyValue::value).orElse(Bytes.EMPTY),
          living.find(key(name)));
    }
    return hazards.find().stream().anyMatch(hazard -> hazard.weight() == Hazard.Weight.GRAVE);
  }

  private static final class UnknownKeys implements PresentKeys {
    @Override
    public Answer examine(List<EncryptedValue> written, List<EncryptedValue> living) {
      return new Answer.Unknown(Optional.empty());
    }

    @Override
    public Answer examinePlain(ObjectKey object, List<EncryptedValue> living) {
      return new Answer.Unknown(Optional.empty());
    }

    @Override
    public Optional<ObjectVersions> findVersions(EncryptedValue value) {
      return Optional.empty();
    }
  }
}
