package io.fireweed.archive.object;

import io.fireweed.archive.store.ObjectStore;
import io.fireweed.format.disk.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A base, segment or witness in a local file, as it will be stored. The file goes with this.
public record PackedObject(ObjectName name, Path file) implements AutoCloseable {
  public static PackedObject of(Label label, InputStream body, Keys keys, Path scratch)
      throws IOException {
    Path file = Files.createTempFile(scratch, "object", AtomicFile.PART);
    try {
      return new PackedObject(Envelope.pack(label, body, keys, file), file);
    } catch (IOException | RuntimeException failure) {
      Files.delete(file);
      throw failure;
    }
  }

  public StoredObject putInto(ObjectStore store, String folder) throws IOException {
    store.put(folder + name, file);
    return new StoredObject(name, Files.size(file));
  }

  @Override
  public void close() throws IOException {
    Files.delete(file);
  }
}
