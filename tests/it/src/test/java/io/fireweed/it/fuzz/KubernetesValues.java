package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.meta.Encryption;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.kubernetes.meta.Ownership;
import io.fireweed.kubernetes.value.FieldChanges;
import io.fireweed.kubernetes.value.JsonText;
import io.fireweed.kubernetes.value.Node;
import io.fireweed.kubernetes.value.PlainJson;
import io.fireweed.kubernetes.value.StoredValue;
import io.fireweed.kubernetes.value.Yaml;
import java.io.IOException;
import java.util.List;

/// A value of Kubernetes, decoded and shown in each form. The targets differ in their seeds.
abstract class KubernetesValues implements FuzzTarget {
  private final Bytes key;
  private final String files;

  /// @param files a pattern for the names of the recorded values
  KubernetesValues(String key, String files) {
    this.key = Bytes.ofUtf8(key);
    this.files = files;
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    return Seeds.ofFiles("tests/fixtures/src/main/resources/kubernetes", files);
  }

  @Override
  public List<Reader> readers() {
    return List.of(input -> show(Bytes.of(input)), input -> readMetadata(Bytes.of(input)));
  }

  private void show(Bytes value) {
    if (StoredValue.find(key, value, StoredValue.Secrets.HIDDEN).orElse(null)
        instanceof StoredValue.Decoded decoded) {
      Node.Mapping shown = decoded.at(1).withoutManagedFields().object();
      Yaml.write(decoded.object(), _ -> {});
      JsonText.indented(JsonText.of(decoded.object()));
      FieldChanges.between(decoded.object(), shown);
    }
    PlainJson.find(value);
  }

  private static void readMetadata(Bytes value) {
    Metadata.find(value);
    Ownership.findRestored(Ownership.without(value), value);
    Encryption.find(value);
    Encryption.findKmsKeyId(value);
  }
}
