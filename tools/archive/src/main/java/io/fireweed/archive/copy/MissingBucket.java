package io.fireweed.archive.copy;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/// Stands in for a source whose bucket was deleted. Such a source has lost every file.
record MissingBucket(String location) implements ObjectStore {
  static final SourceProblem PROBLEM =
      new SourceProblem(SourceProblem.Kind.NO_BUCKET, "the bucket");

  @Override
  public List<Entry> list(String folder) {
    return List.of();
  }

  @Override
  public boolean exists(String name) {
    return false;
  }

  @Override
  public InputStream open(String name) {
    throw new NotFoundException(location + ": " + PROBLEM.text());
  }

  @Override
  public void put(String name, Path file) {
    throw onlyRead();
  }

  @Override
  public void put(String name, Bytes content) {
    throw onlyRead();
  }

  @Override
  public boolean putIfAbsent(String name, Bytes content) {
    throw onlyRead();
  }

  @Override
  public void delete(String name) {
    throw onlyRead();
  }

  @Override
  public void close() {}

  private static IllegalStateException onlyRead() {
    return new IllegalStateException("the source of a copy is only read");
  }
}
