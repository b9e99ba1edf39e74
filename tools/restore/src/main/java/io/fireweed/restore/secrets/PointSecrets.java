package io.fireweed.restore.secrets;

import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.cipher.ValueSample;
import io.fireweed.kubernetes.key.ObjectKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// A sample of the encrypted values that are alive at a restore point. It outlives the db.
///
/// @param plain one object of each resource that has any which are not encrypted
/// @param hasKeysInside whether the db itself holds the API server's keys, as under k3s
public record PointSecrets(
    List<EncryptedValue> sample, List<ObjectKey> plain, boolean hasKeysInside) {
  public PointSecrets {
    sample = List.copyOf(sample);
    plain = List.copyOf(plain);
  }

  /// {@return whether the point has nothing of Kubernetes}
  public boolean isEmpty() {
    return sample.isEmpty() && plain.isEmpty();
  }

  /// {@return a finding if an API server would fail on the objects that are not encrypted}
  public Optional<Finding> findPlainRefusal(Optional<LocalKeys> local, SavedKeys saved)
      throws IOException {
    try {
      return PlainObjects.findRefusal(plain, local, () -> saved).filter(_ -> !hasKeysInside);
    } catch (UncheckedIOException ofStore) {
      throw ofStore.getCause();
    }
  }

  public static PointSecrets of(Disk disk, Path file) throws IOException {
    return of(disk, file, _ -> true);
  }

  /// @param isSampled accepts the etcd keys whose encrypted values may be in the sample
  public static PointSecrets of(Disk disk, Path file, Predicate<Bytes> isSampled)
      throws IOException {
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.read()) {
      return of(tx, isSampled);
    }
  }

  public static PointSecrets of(ReadTx tx) {
    return of(tx, _ -> true);
  }

  private static PointSecrets of(ReadTx tx, Predicate<Bytes> isSampled) {
    ValueSample sample = new ValueSample();
    Map<String, ObjectKey> plain = new HashMap<>();
    boolean hasKeysInside =
        EncryptedRows.forEach(
            tx,
            value -> {
              if (isSampled.test(value.key())) {
                sample.add(value);
              }
            },
            Optional.of(plain));
    return new PointSecrets(
        sample.values(), List.copyOf(new TreeMap<>(plain).values()), hasKeysInside);
  }
}
