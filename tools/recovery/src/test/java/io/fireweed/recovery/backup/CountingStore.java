package io.fireweed.recovery.backup;

import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A store that counts how often each of its objects is opened.
///
/// @param reads safe for several threads
record CountingStore(ObjectStore below, Map<String, Integer> reads) implements ObjectStore {
  @Override
  public InputStream open(String name) throws IOException {
    reads.merge(name, 1, Integer::sum);
    return below.open(name);
  }

  @Override
  public String location() {
    return below.location();
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    return below.list(folder);
  }

  @Override
  public boolean exists(String name) throws IOException {
    return below.exists(name);
  }

  @Override
  public void put(String name, Path file) throws IOException {
    below.put(name, file);
  }

  @Override
  public void put(String name, Bytes content) throws IOException {
    below.put(name, content);
  }

  @Override
  public boolean putIfAbsent(String name, Bytes content) throws IOException {
    return below.putIfAbsent(name, content);
  }

  @Override
  public void delete(String name) throws IOException {
    below.delete(name);
  }

  @Override
  public void close() throws IOException {
    below.close();
  }
}
