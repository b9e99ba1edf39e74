package io.fireweed.kubernetes.kubeadm;

import io.fireweed.kubernetes.meta.Encryption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The keys in a file of `--encryption-provider-config`. For a KMS, which keeps its keys itself,
/// only the name is known.
public final class EncryptionKeys {
  public static final EncryptionKeys NONE = new EncryptionKeys(Map.of());

  private final Map<Encryption, Set<String>> secrets;

  private EncryptionKeys(Map<Encryption, Set<String>> secrets) {
    this.secrets = secrets;
  }

  public static EncryptionKeys read(Path file) throws IOException {
    return parse(YamlPart.read(file), file);
  }

  /// {@return none if the text is something else}
  public static EncryptionKeys parse(String text, Path file) {
    Map<Encryption, Set<String>> secrets = new HashMap<>();
    for (YamlPart resource : YamlPart.parse(text, file).at("resources").items()) {
      for (YamlPart providers : resource.at("providers").items()) {
        providers
            .fields()
            .forEach(
                (provider, part) -> {
                  for (YamlPart key :
                      provider.equals("kms") ? List.of(part) : part.at("keys").items()) {
                    secrets
                        .computeIfAbsent(
                            new Encryption(provider, key.at("name").text()), _ -> new HashSet<>())
                        .add(key.at("secret").text().strip());
                  }
                });
      }
    }
    return new EncryptionKeys(secrets);
  }

  public boolean has(Encryption key) {
    return secrets.containsKey(key);
  }

  /// {@return whether these decrypt all that the others decrypt with the key of that name}
  public boolean hasSame(Encryption key, EncryptionKeys others) {
    return secrets
        .getOrDefault(key, Set.of())
        .containsAll(others.secrets.getOrDefault(key, Set.of()));
  }
}
