package io.fireweed.archive.copy;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.NamedOutput;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Moves files to the destination. No object is stored before it has matched its digest.
///
/// The objects of a history go in the order of their revisions, and older histories go first. So an
/// interruption leaves what a backup run that was killed could have left.
final class Transfer {
  /// From this number on, a destination without backups gets several chains at a time.
  private static final int MANY_OBJECTS = 1000;

  private static final int THREADS = 8;
  private static final int BUFFER_BYTES = 1 << 16;

  private static final Comparator<RepositoryFile> WITHIN_FOLDER =
      Comparator.comparing((RepositoryFile file) -> !file.is(ObjectKind.HISTORY))
          .thenComparingLong(
              file -> file.is(ObjectKind.PROOF) ? file.name().end().revision() : file.name().to())
          .thenComparing(file -> !file.is(ObjectKind.BASE) && !file.is(ObjectKind.SEGMENT))
          .thenComparing(RepositoryFile::name, ObjectName.ORDER);

  private final Route route;
  private final Progress progress;
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final Set<String> damaged = ConcurrentHashMap.newKeySet();

  /// Only one large object at a time takes up the disk, and the buffers of an upload in parts.
  private final Object largeTurn = new Object();

  Transfer(Route route, Progress progress) {
    this.route = route;
    this.progress = progress;
  }

  /// {@return objects by folder, all in the order in which they must arrive}
  static List<List<RepositoryFile>> inOrder(List<RepositoryFile> objects) {
    Map<String, List<RepositoryFile>> folders = new TreeMap<>();
    objects.forEach(
        file -> folders.computeIfAbsent(file.folder(), _ -> new ArrayList<>()).add(file));
    folders.values().forEach(files -> files.sort(WITHIN_FOLDER));
    return folders.values().stream()
        .sorted(
            Comparator.comparingLong(
                files ->
                    files.getFirst().is(ObjectKind.HISTORY)
                        ? files.getFirst().name().timeOrEpoch().toEpochMilli()
                        : 0))
        .toList();
  }

  /// @param present what the destination has
  void copyAll(List<RepositoryFile> objects, FileList present) throws IOException {
    long totalBytes = objects.stream().mapToLong(file -> file.entry().sizeBytes()).sum();
    List<List<RepositoryFile>> folders = inOrder(objects);
    if (objects.size() < MANY_OBJECTS
        || present.entries().stream()
            .anyMatch(entry -> RepositoryFile.Role.HEAD.matches(entry.name()))) {
      for (List<RepositoryFile> folder : folders) {
        copyEach(folder, totalBytes);
      }
      return;
    }
    List<ParallelRequests.Task> chains = new ArrayList<>();
    for (List<RepositoryFile> folder : folders) {
      int end = folder.size();
      for (int i = end - 1; i >= 0; i--) {
        if (folder.get(i).is(ObjectKind.BASE)) {
          List<RepositoryFile> chain = folder.subList(i, end);
          chains.add(() -> copyEach(chain, totalBytes));
          end = i;
        }
      }
      copyEach(folder.subList(0, end), totalBytes);
    }
    ParallelRequests.run(chains, THREADS);
  }

  private void copyEach(List<RepositoryFile> files, long totalBytes) throws IOException {
    for (RepositoryFile file : files) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted while copying");
      }
      copy(file);
      showProgress(totalBytes);
    }
  }

  private void showProgress(long totalBytes) {
    progress.update("copying", Math.min(bytes.get(), totalBytes), totalBytes, Progress.Unit.BYTES);
  }

  /// Copies one file, unless it is damaged or has been deleted since it was listed.
  void copy(RepositoryFile file) throws IOException {
    if (file.entry().sizeBytes() <= RepositoryFile.MAX_SMALL_BYTES) {
      Optional<Bytes> content = findChecked(file);
      if (content.isPresent()) {
        put(file.path(), content.get());
      }
      return;
    }
    synchronized (largeTurn) {
      Room.require(
          route.scratch(),
          file.entry().sizeBytes(),
          "a file that is being copied",
          "free some, or name another disk: backup.work-dir for the agent, TMPDIR for a command");
      try (Scratch scratch = new Scratch(route.scratch())) {
        Path local = scratch.fresh("object");
        boolean isWhole;
        try (OutputStream out = NamedOutput.open(local)) {
          isWhole = download(file, out);
        }
        if (isWhole) {
          route.destination().put(file.path(), local);
          count.incrementAndGet();
          bytes.addAndGet(Files.size(local));
        }
      }
    }
  }

  /// {@return the content of a small file of the source, unless it is damaged or gone}
  Optional<Bytes> findChecked(RepositoryFile file) throws IOException {
    if (file.entry().sizeBytes() > RepositoryFile.MAX_SMALL_BYTES) {
      damaged.add(file.path());
      return Optional.empty();
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    return download(file, out) ? Optional.of(Bytes.of(out.toByteArray())) : Optional.empty();
  }

  private boolean download(RepositoryFile file, OutputStream out) throws IOException {
    MessageDigest digest = Sha256Trailer.digest();
    long left = file.entry().sizeBytes();
    byte[] buffer = new byte[Math.clamp(left + 1, 1, BUFFER_BYTES)];
    try (InputStream in = route.source().open(file.path())) {
      for (int read = in.read(buffer); read >= 0 && left >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
        out.write(buffer, 0, read);
        left -= read;
        route.bandwidth().spend(read);
      }
    } catch (NotFoundException deleted) {
      // Ticks and expired objects go at any time.
      if (route.source().exists(file.path())) {
        throw deleted;
      }
      return false;
    }
    boolean isWhole =
        left == 0 && (file.object().isEmpty() || file.name().hasDigest(Bytes.of(digest.digest())));
    if (!isWhole) {
      damaged.add(file.path());
    }
    return isWhole;
  }

  void put(String path, Bytes content) throws IOException {
    route.destination().put(path, content);
    count.incrementAndGet();
    bytes.addAndGet(content.length());
  }

  List<SourceProblem> problems() {
    return damaged.stream()
        .sorted()
        .map(path -> new SourceProblem(SourceProblem.Kind.DAMAGED, path))
        .toList();
  }

  CopyReport report(List<String> notes, Optional<Finding> problem) {
    return new CopyReport(count.get(), bytes.get(), notes, problem);
  }
}
