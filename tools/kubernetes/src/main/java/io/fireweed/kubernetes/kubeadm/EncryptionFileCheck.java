package io.fireweed.kubernetes.kubeadm;

import io.fireweed.format.text.DurationText;
import io.fireweed.kubernetes.cipher.Provider;
import io.fireweed.kubernetes.meta.Encryption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Finds a mistake in an encryption configuration for which an API server exits at its start.
///
/// A mistake is told by its line and never quoted, because a misplaced secret could be any word of
/// the file. A KMS of version 1 is accepted, although it also needs a feature gate.
///
/// Source: kube-apiserver 1.34, which judges a table of such files in `EncryptionFilesIT`.
final class EncryptionFileCheck {
  private static final Set<String> KINDS =
      Set.of("apiserver.config.k8s.io/v1 EncryptionConfiguration", "v1 EncryptionConfig");
  private static final Set<String> FORBIDDEN_NAMES =
      Set.of("*", "apiserveripinfo", "serviceipallocations", "servicenodeportallocations");
  private static final Set<String> FORBIDDEN_GROUPS = Set.of("events.k8s.io", "extensions");

  private final Set<ResourcePattern> earlierResources = new HashSet<>();
  private final Set<String> kmsNames = new HashSet<>();
  private Optional<String> mistake = Optional.empty();

  private EncryptionFileCheck() {}

  /// {@return the first mistake, such as `line 7 has a key of a wrong length`}
  static Optional<String> findMistake(YamlPart file) {
    EncryptionFileCheck check = new EncryptionFileCheck();
    check.file(file);
    return check.mistake;
  }

  private void file(YamlPart file) {
    expect(
        KINDS.contains(file.at("apiVersion").text() + " " + file.at("kind").text()),
        file,
        "does not begin an EncryptionConfiguration of apiserver.config.k8s.io/v1");
    expectFields(file, "apiVersion", "kind", "resources");
    for (YamlPart entry : itemsOf(file, "resources")) {
      expectFields(entry, "resources", "providers");
      resources(itemsOf(entry, "resources"));
      itemsOf(entry, "providers").forEach(this::provider);
    }
  }

  private void resources(List<YamlPart> items) {
    Set<ResourcePattern> own = new HashSet<>();
    for (YamlPart item : items) {
      expect(own.add(ResourcePattern.parse(item.text())), item, "lists a resource twice");
    }
    for (YamlPart item : items) {
      ResourcePattern pattern = ResourcePattern.parse(item.text());
      expect(
          isAllowed(item.text(), pattern),
          item,
          "has a resource that cannot be encrypted under that name");
      expect(
          pattern.wildcards().stream()
              .noneMatch(wide -> !wide.equals(pattern) && own.contains(wide)),
          item,
          "has a resource that a wildcard of the same entry covers");
      expect(
          pattern.wildcards().stream().noneMatch(earlierResources::contains),
          item,
          "has a resource that the wildcard of an earlier entry covers");
    }
    earlierResources.addAll(own);
  }

  private static boolean isAllowed(String text, ResourcePattern pattern) {
    return text.equals(text.toLowerCase(Locale.ROOT))
        && !FORBIDDEN_NAMES.contains(text)
        && !FORBIDDEN_GROUPS.contains(pattern.group())
        && (!pattern.group().equals(ResourcePattern.ANY)
            || pattern.resource().equals(ResourcePattern.ANY));
  }

  private void provider(YamlPart item) {
    expectFields(item, "aescbc", "aesgcm", "secretbox", ListedKey.KMS, ListedKey.IDENTITY);
    List<String> given =
        item.fields().keySet().stream().filter(name -> !item.at(name).isNothing()).toList();
    expect(given.size() == 1, item, "must have exactly one provider, such as identity: {}");
    for (String name : given) {
      YamlPart settings = item.at(name);
      switch (name) {
        case ListedKey.IDENTITY -> expectFields(settings);
        case ListedKey.KMS -> kms(settings);
        default -> {
          expectFields(settings, "keys");
          itemsOf(settings, "keys").forEach(key -> key(name, key));
        }
      }
    }
  }

  private void key(String provider, YamlPart key) {
    expectFields(key, "name", "secret");
    expect(key.at("name").isString(), key, "has a key whose name is missing or needs quotes");
    ListedKey listed = ListedKey.of(provider, key);
    expect(
        !listed.secret().isEmpty() && ListedKey.base64(key).length() % 4 == 0,
        key,
        "has a key whose secret is not base64, or lacks the = at its end");
    expect(
        Provider.find(provider).filter(known -> known.accepts(listed.secret())).isPresent(),
        key,
        "has a key of a wrong length");
  }

  private void kms(YamlPart kms) {
    expectFields(kms, "apiVersion", "name", "endpoint", "cachesize", "timeout");
    Encryption name = ListedKey.ofKms(kms).name();
    boolean isV2 = name.version().equals("v2");
    expect(isV2 || name.version().equals("v1"), kms, "has a KMS that is neither v1 nor v2");
    expect(
        kms.at("name").isString() && !(isV2 && name.keyName().contains(":")),
        kms,
        "has a KMS without a usable name");
    expect(kmsNames.add(name.keyName()) || !isV2, kms, "repeats the name of an earlier KMS");
    expect(
        kms.at("endpoint").text().toLowerCase(Locale.ROOT).startsWith("unix:"),
        kms,
        "has a KMS whose endpoint does not begin with unix:");
    YamlPart cache = kms.at("cachesize");
    expect(
        cache.isNothing() || (!isV2 && !cache.text().equals("0")),
        cache,
        "has a cachesize that is 0, or belongs to a KMS of v2");
    YamlPart timeout = kms.at("timeout");
    expect(
        timeout.isNothing()
            || DurationText.parseGo(timeout.text()).filter(Duration::isPositive).isPresent(),
        timeout,
        "has a timeout that is no positive duration, such as 3s");
  }

  /// {@return the items of a list that must have some}
  private List<YamlPart> itemsOf(YamlPart parent, String list) {
    List<YamlPart> items = parent.at(list).items();
    expect(!items.isEmpty(), parent, "lacks a list of " + list);
    return items;
  }

  private void expectFields(YamlPart part, String... known) {
    expect(part.isMapping(), part, "has a value where fields are expected");
    Set<String> seen = new HashSet<>();
    for (YamlPart name : part.names()) {
      expect(List.of(known).contains(name.text()), name, "has a field that does not belong there");
      expect(seen.add(name.text()), name, "has a field that is already set");
    }
  }

  private void expect(boolean isSound, YamlPart where, String otherwise) {
    if (!isSound && mistake.isEmpty()) {
      mistake = Optional.of("line " + where.line() + " " + otherwise);
    }
  }
}
