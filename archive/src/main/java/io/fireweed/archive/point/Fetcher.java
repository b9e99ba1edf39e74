package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Downloads objects of one folder as they are stored, several at a time, and each once.
final class Fetcher implements AutoCloseable {
  private static final int THREADS = 8;

  private final Repository repository;
  private final Folder folder;
  private final Scratch scratch;
  private final Path directory;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Map<ObjectName, Future<Long>> downloads = new HashMap<>();

  Fetcher(Repository repository, Folder folder, Scratch scratch) throws IOException {
    this.repository = repository;
    this.folder = folder;
    this.scratch = scratch;
    this.directory = Files.createDirectory(scratch.fresh("objects"));
  }

  void begin(List<ObjectName> names) {
    names.forEach(name -> downloads.put(name, threads.submit(() -> download(name))));
  }

  private long download(ObjectName name) throws IOException {
    try (InputStream in = repository.store().open(folder.path() + name)) {
      return Files.copy(in, directory.resolve(name.text()));
    }
  }

  /// Opens one of those that were begun, when it is there.
  OpenObject open(ObjectName name) throws IOException {
    long _ = Waiting.on(Objects.requireNonNull(downloads.get(name)));
    return repository.open(
        folder.path(), name, Files.newInputStream(directory.resolve(name.text())));
  }

  @Override
  public void close() throws IOException {
    downloads.values().forEach(download -> download.cancel(false));
    threads.close();
    scratch.disk().deleteTree(directory);
  }
}
