package io.fireweed.agent.maintenance;

import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// A store of empty files without conditional writes. It remembers every listing that it ever had.
class TurnStore implements ObjectStore {
  private final List<SortedSet<String>> listings = new ArrayList<>(List.of(new TreeSet<String>()));

  /// Carries out a write or a deletion.
  void request(Runnable change) {
    change.run();
  }

  /// {@return how many changes the next listing lacks}
  int lag() {
    return 0;
  }

  @Override
  public List<Entry> list(String folder) {
    int lag = lag();
    return listings.get(Math.max(0, listings.size() - 1 - lag)).stream()
        .map(name -> new Entry(name, 0))
        .toList();
  }

  @Override
  public void put(String name, Bytes content) {
    request(() -> next().add(name));
  }

  @Override
  public void put(String name, Path file) {
    throw new AssertionError("turns are empty files");
  }

  @Override
  public void delete(String name) {
    request(() -> next().remove(name));
  }

  private SortedSet<String> next() {
    listings.add(new TreeSet<>(listings.getLast()));
    return listings.getLast();
  }

  @Override
  public boolean putIfAbsent(String name, Bytes content) {
    throw new AssertionError("this store has no conditional write");
  }

  @Override
  public boolean exists(String name) {
    return listings.getLast().contains(name);
  }

  @Override
  public InputStream open(String name) {
    return InputStream.nullInputStream();
  }

  @Override
  public String location() {
    return "memory:";
  }

  @Override
  public void close() {}
}
