package io.fireweed.restore.secrets;

import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.cipher.ValueSample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A sample of the encrypted values that are alive at a restore point. It outlives the db.
///
/// @param hasKeysInside whether the db itself holds the API server's keys, as under k3s
public record PointSecrets(List<EncryptedValue> sample, boolean hasKeysInside) {
  public PointSecrets {
    sample = List.copyOf(sample);
  }

  public static PointSecrets of(Disk disk, Path file) throws IOException {
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.read()) {
      return of(tx);
    }
  }

  public static PointSecrets of(ReadTx tx) {
    ValueSample sample = new ValueSample();
    boolean hasKeysInside = EncryptedRows.forEach(tx, sample::add);
    return new PointSecrets(sample.values(), hasKeysInside);
  }
}
