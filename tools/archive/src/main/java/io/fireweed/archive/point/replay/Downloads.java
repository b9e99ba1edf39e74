package io.fireweed.archive.point.replay;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.host.NamedOutput;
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

/// Downloads objects into a scratch directory as they are stored, several at a time, and each once.
public final class Downloads implements AutoCloseable {
  private static final int THREADS = 8;

  private record Download(Path file, Future<Long> done) {}

  private final Repository repository;
  private final Scratch scratch;
  private final Path directory;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Map<String, Download> begun = new HashMap<>();
  private long fileCount;

  /// @param directoryName must differ from that of other open downloads in the same scratch
  public Downloads(Repository repository, Scratch scratch, String directoryName)
      throws IOException {
    this.repository = repository;
    this.scratch = scratch;
    this.directory = Files.createDirectory(scratch.fresh(directoryName));
  }

  /// Begins to download objects in the background, in their order.
  public void begin(Folder folder, List<ObjectName> names) {
    for (ObjectName name : names) {
      Download _ = download(folder.path() + name);
    }
  }

  /// {@return the local copy of an object, once it has arrived}
  public Path await(Folder folder, ObjectName name) throws IOException {
    Download download = download(folder.path() + name);
    long _ = Waiting.on(download.done());
    return download.file();
  }

  public OpenObject open(Folder folder, ObjectName name) throws IOException {
    return repository.open(folder.path(), name, Files.newInputStream(await(folder, name)));
  }

  /// Deletes the local copy of an object that has been read.
  public void release(Folder folder, ObjectName name) throws IOException {
    Files.deleteIfExists(Objects.requireNonNull(begun.remove(folder.path() + name)).file());
  }

  private Download download(String path) {
    return begun.computeIfAbsent(
        path,
        _ -> {
          Path file = directory.resolve(Long.toString(fileCount++));
          return new Download(file, threads.submit(() -> fetch(path, file)));
        });
  }

  private long fetch(String path, Path file) throws IOException {
    try (InputStream in = repository.store().open(path)) {
      return NamedOutput.copy(in, file);
    }
  }

  @Override
  public void close() throws IOException {
    begun.values().forEach(download -> download.done().cancel(false));
    threads.close();
    scratch.disk().deleteTree(directory);
  }
}
