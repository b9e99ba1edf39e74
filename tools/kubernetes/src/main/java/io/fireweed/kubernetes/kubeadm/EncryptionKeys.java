package io.fireweed.kubernetes.kubeadm;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.HumanText;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.cipher.Provider;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Encryption;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The keys in a file of `--encryption-provider-config`. For a KMS, which keeps its keys itself,
/// only the name is known.
public final class EncryptionKeys {
  public static final EncryptionKeys NONE = new EncryptionKeys(List.of());

  private static final String IDENTITY = "identity";

  /// The provider `identity` is among them, as a key without a name.
  private final List<Key> keys;

  private final Optional<Encryption> rejected;

  /// @param resources those that the key is listed for, such as `secrets` or `*.apps`
  private record Key(List<String> resources, Encryption name, Bytes secret) {
    Provider.Result attempt(EncryptedValue value) {
      if (!value.findName().map(this::appliesTo).orElse(true)) {
        return Provider.Result.WRONG_KEY;
      }
      return Provider.find(name.provider())
          .map(provider -> provider.decrypt(value, name.keyName(), secret))
          .orElse(
              name.equals(value.encryption()) ? Provider.Result.OBJECT : Provider.Result.WRONG_KEY);
    }

    boolean isRejected() {
      return Provider.find(name.provider()).filter(known -> !known.accepts(secret)).isPresent();
    }

    boolean isIdentity() {
      return name.provider().equals(IDENTITY);
    }

    /// A wildcard also covers leftovers of resources that no API server reads any more.
    boolean surelyAppliesTo(ObjectKey object) {
      return resources.contains(
              object.resource() + (object.group().isEmpty() ? "" : "." + object.group()))
          || (object.isSecret() && (resources.contains("*.") || resources.contains("*.*")));
    }

    /// The key of a built-in object does not show its group, so any group counts for it.
    private boolean appliesTo(ObjectKey object) {
      return resources.stream()
          .map(resource -> resource.split("\\.", 2))
          .anyMatch(
              parts ->
                  List.of("*", object.resource()).contains(parts[0])
                      && (object.group().isEmpty()
                          || (parts.length == 2
                              && List.of("*", object.group()).contains(parts[1]))));
    }

    @Override
    public String toString() {
      return name.told();
    }
  }

  private EncryptionKeys(List<Key> keys) {
    this.keys = List.copyOf(keys);
    this.rejected = keys.stream().filter(Key::isRejected).map(Key::name).findFirst();
  }

  /// {@return the keys that an API server would get from a file at its next start} It gets none
  /// from a file that is missing or is not YAML.
  public static EncryptionKeys read(Path file) throws IOException {
    try {
      return parse(YamlPart.read(file), file);
    } catch (NoSuchFileException | RefusedException unusable) {
      return NONE;
    }
  }

  /// {@return the keys in a file of any kind; none if it is no encryption configuration}
  public static EncryptionKeys in(Bytes content, Path file) {
    String text = HumanText.decodeLeniently(content.toArray());
    try {
      return text.contains("providers") ? parse(text, file) : NONE;
    } catch (RefusedException otherFile) {
      return NONE;
    }
  }

  private static EncryptionKeys parse(String text, Path file) {
    List<Key> keys = new ArrayList<>();
    for (YamlPart entry : YamlPart.parse(text, file).at("resources").items()) {
      List<String> resources =
          entry.at("resources").items().stream()
              .map(resource -> resource.text().toLowerCase(Locale.ROOT))
              .toList();
      for (YamlPart providers : entry.at("providers").items()) {
        providers
            .fields()
            .forEach(
                (provider, part) -> {
                  for (YamlPart key :
                      List.of("kms", IDENTITY).contains(provider)
                          ? List.of(part)
                          : part.at("keys").items()) {
                    keys.add(
                        new Key(
                            resources,
                            new Encryption(provider, key.at("name").text()),
                            secret(key.at("secret").text())));
                  }
                });
      }
    }
    return new EncryptionKeys(keys);
  }

  private static Bytes secret(String base64) {
    try {
      return Bytes.of(Base64.getDecoder().decode(base64.replaceAll("[\r\n]", "")));
    } catch (IllegalArgumentException noKey) {
      return Bytes.EMPTY;
    }
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /// {@return whether the file itself holds a key, and not only names a KMS}
  public boolean holdsSecrets() {
    return keys.stream().anyMatch(key -> !key.secret().isEmpty());
  }

  /// {@return whether any key has that name, which says nothing about its secret}
  public boolean has(Encryption name) {
    return keys.stream().anyMatch(key -> key.name().equals(name));
  }

  /// {@return whether an API server with these keys can read a value} The value is decrypted for
  /// this, unless it is a KMS's, whose plugin must only be listed.
  public boolean canRead(EncryptedValue value) {
    return rejected.isEmpty()
        && keys.stream()
            .map(key -> key.attempt(value))
            .filter(result -> result != Provider.Result.WRONG_KEY)
            .findFirst()
            .equals(Optional.of(Provider.Result.OBJECT));
  }

  /// {@return a key that is no base64 of a usable length} No API server starts with such a file.
  public Optional<Encryption> findRejected() {
    return rejected;
  }

  /// {@return whether an API server with these keys fails on an object that is not encrypted}
  public boolean refusesPlain(ObjectKey object) {
    return keys.stream().anyMatch(key -> key.surelyAppliesTo(object))
        && keys.stream().noneMatch(key -> key.isIdentity() && key.appliesTo(object));
  }
}
