package io.fireweed.recovery.node;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// A store in memory, in which anything may happen before each call.
public final class MemoryStore implements ObjectStore {
  private final NavigableMap<String, Bytes> objects = new ConcurrentSkipListMap<>();
  private final Thread owner = Thread.currentThread();
  Runnable before = () -> {};

  private void step() {
    if (Thread.currentThread().equals(owner)) {
      before.run();
    }
  }

  @Override
  public String location() {
    return "memory:";
  }

  @Override
  public List<Entry> list(String folder) {
    step();
    return objects.subMap(folder, folder + "~").entrySet().stream()
        .map(one -> new Entry(one.getKey(), one.getValue().length()))
        .toList();
  }

  @Override
  public boolean exists(String name) {
    return objects.containsKey(name);
  }

  @Override
  public InputStream open(String name) {
    Bytes content = objects.get(name);
    if (content == null) {
      throw new NotFoundException(name);
    }
    return new ByteArrayInputStream(content.toArray());
  }

  @Override
  public void put(String name, Path file) throws IOException {
    put(name, Bytes.of(Files.readAllBytes(file)));
  }

  @Override
  public void put(String name, Bytes content) {
    step();
    objects.put(name, content);
  }

  @Override
  public boolean putIfAbsent(String name, Bytes content) {
    step();
    return objects.putIfAbsent(name, content) == null;
  }

  @Override
  public void delete(String name) {
    step();
    objects.remove(name);
  }

  @Override
  public void close() {}
}
