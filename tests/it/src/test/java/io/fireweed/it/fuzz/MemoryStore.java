package io.fireweed.it.fuzz;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/// A storage whose files are those of a map.
record MemoryStore(SortedMap<String, Bytes> files) implements ObjectStore {
  @Override
  public String location() {
    return "memory:";
  }

  @Override
  public List<Entry> list(String folder) {
    return files.entrySet().stream()
        .filter(file -> file.getKey().startsWith(folder))
        .map(file -> new Entry(file.getKey(), file.getValue().length()))
        .toList();
  }

  @Override
  public boolean exists(String name) {
    return files.containsKey(name);
  }

  @Override
  public InputStream open(String name) {
    if (!exists(name)) {
      throw new NotFoundException(name);
    }
    return new ByteArrayInputStream(files.get(name).toArray());
  }

  @Override
  public void put(String name, Path file) throws IOException {
    put(name, Bytes.of(Files.readAllBytes(file)));
  }

  @Override
  public void put(String name, Bytes content) {
    files.put(name, content);
  }

  @Override
  public boolean putIfAbsent(String name, Bytes content) {
    return files.putIfAbsent(name, content) == null;
  }

  @Override
  public void delete(String name) {
    files.remove(name);
  }

  @Override
  public void close() {}
}
