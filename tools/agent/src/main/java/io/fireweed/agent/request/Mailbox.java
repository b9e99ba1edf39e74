package io.fireweed.agent.request;

import io.fireweed.agent.status.ServiceHints;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.host.WorkDiskErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/// Carries requests from commands to the agent, and its answers back. It is the folder `agent` in
/// the work directory of one cluster and repository.
///
/// | file | meaning |
/// |---|---|
/// | `lock` | locked while an agent runs |
/// | `<id>.<request>` | an empty file; the command that created it waits for the answer |
/// | `<id>.answer` | the agent's answer; empty if the disk had no room for it |
///
/// It uses files rather than a Unix socket, because the path of a socket is limited to 107 bytes,
/// and because the directory's permissions already say who may ask.
public final class Mailbox {
  private static final String ANSWER = ".answer";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration LOCK_PATIENCE = Duration.ofSeconds(2);
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(20);

  private final Disk disk = LocalDisk.allowingShares();
  private final Path workspace;
  private final Path folder;

  public enum Request {
    BACKUP,
    SAVE,
    STATUS;

    private String ending() {
      return "." + name().toLowerCase(Locale.ROOT);
    }
  }

  /// A request that the agent has collected.
  ///
  /// @param answer sends the answer; it must be called once, from any thread
  public record Letter(Request request, Consumer<Label> answer) {}

  public Mailbox(Path workspace) {
    this.workspace = workspace;
    this.folder = workspace.resolve("agent");
  }

  /// Takes the lock that makes this process the agent. Closing the result releases the lock.
  ///
  /// @throws RefusedException if another agent holds the lock
  public Closeable open(Instant now) throws IOException {
    try {
      return lock(now);
    } catch (IOException failure) {
      throw WorkDiskErrors.explained(workspace, failure);
    }
  }

  private Closeable lock(Instant now) throws IOException {
    disk.createDirectories(folder);
    Path name = folder.resolve("lock");
    DiskFile lock = disk.exists(name) ? disk.openWrite(name) : disk.create(name);
    // Try for a while, because a command holds the lock briefly to see whether an agent runs.
    for (Retry retry = Retry.every(POLL_INTERVAL).within(LOCK_PATIENCE);
        !tryLock(lock, LockMode.EXCLUSIVE); ) {
      if (!retry.again()) {
        lock.close();
        throw new RefusedException(
            Code.ALREADY_RUNNING,
            "another agent is already running for this cluster and repository, in " + folder,
            Advice.of("see its state with: ").run("fireweed status -c FILE"));
      }
    }
    try {
      stamp(name, now);
      for (Path left : disk.list(folder)) {
        if (left.toString().endsWith(ANSWER)) {
          disk.delete(left);
        }
      }
    } catch (IOException failure) {
      lock.close();
      throw failure;
    }
    FileOwner.inherit(workspace);
    return lock::close;
  }

  /// Sets the time of the lock file, by which commands recognise a new agent. Only the owner may
  /// set a file's time, and a pod may restart as another user of the same group. That user
  /// truncates the empty file instead, which also updates the time and needs no disk space.
  private static void stamp(Path lock, Instant now) throws IOException {
    try {
      Files.setLastModifiedTime(lock, FileTime.from(now));
    } catch (FileSystemException notOwner) {
      Files.newOutputStream(lock, StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS)
          .close();
    }
  }

  /// {@return whether the lock file has been deleted, as happens with the whole work directory}
  public boolean isGone() {
    return Files.notExists(folder.resolve("lock"));
  }

  private static boolean tryLock(DiskFile lock, LockMode mode) throws IOException {
    try {
      lock.lock(mode);
      return true;
    } catch (RefusedException held) {
      return false;
    }
  }

  /// {@return the requests that have arrived since the last call}
  ///
  /// @param failures receives the failure if an answer cannot be written
  public List<Letter> collect(Consumer<Exception> failures) throws IOException {
    List<Letter> letters = new ArrayList<>();
    for (Path file : disk.list(folder)) {
      for (Request request : Request.values()) {
        String path = file.toString();
        if (path.endsWith(request.ending())) {
          disk.delete(file);
          String name = String.valueOf(file.getFileName());
          letters.add(
              new Letter(
                  request,
                  answer ->
                      write(
                          folder.resolve(name.substring(0, name.lastIndexOf('.')) + ANSWER),
                          answer,
                          failures)));
        }
      }
    }
    return letters;
  }

  /// Writes an answer without syncing it. Nobody waits for the answer after a crash, and one
  /// `fireweed status` may ask for a hundred answers.
  private void write(Path target, Label answer, Consumer<Exception> failures) {
    Path unfinished = folder.resolve("new-" + target.getFileName());
    try {
      try (DiskFile file = disk.create(unfinished)) {
        file.write(answer.encode(Keys.NONE).buffer(), 0);
      }
      FileOwner.inherit(unfinished);
      disk.replace(unfinished, target);
    } catch (Fault | IOException failure) {
      try {
        disk.delete(unfinished);
        // An empty file needs no disk space, and ends the command's wait.
        disk.create(target).close();
      } catch (IOException also) {
        failure.addSuppressed(also);
      }
      failures.accept(
          WorkDiskErrors.find(workspace, failure).map(Exception.class::cast).orElse(failure));
    }
  }

  /// {@return the agent's answer; nothing if no agent runs, or if it ends before it answers}
  Optional<Label> ask(Request request) throws IOException {
    Optional<Long> agent = findAgent();
    if (agent.isEmpty()) {
      return Optional.empty();
    }
    String id = HistoryRecord.newId();
    Path question = folder.resolve(id + request.ending());
    Path answer = folder.resolve(id + ANSWER);
    try {
      disk.create(question).close();
    } catch (IOException failure) {
      throw WorkDiskErrors.explained(workspace, failure);
    }
    try {
      for (Retry retry = Retry.every(POLL_INTERVAL).within(STATUS_LIMIT);
          !disk.exists(answer);
          Waiting.pause(retry.nextPause())) {
        if (!findAgent().equals(agent) && !disk.exists(answer)) {
          return Optional.empty();
        }
        if (retry.isOver() && (request == Request.STATUS || disk.exists(question))) {
          throw new UnavailableException(
              Code.BACKUP_FAILING,
              "the agent in "
                  + folder
                  + " did not answer within "
                  + STATUS_LIMIT.toSeconds()
                  + " s",
              ServiceHints.HERE.readLog());
        }
      }
      if (Files.size(answer) == 0) {
        throw new UnavailableException(
            Code.WORK_DIR_UNUSABLE,
            "the agent cannot write its answer into the work directory "
                + workspace
                + ": that disk is full or failing",
            WorkDiskErrors.ROOM_HINT);
      }
      return Optional.of(
          Label.decode(
              Bytes.of(Files.readAllBytes(answer)), Answers.KIND, Keys.NONE, answer.toString()));
    } finally {
      disk.delete(question);
      disk.delete(answer);
    }
  }

  boolean hasAgent() throws IOException {
    return findAgent().isPresent();
  }

  /// {@return when the agent started, if one is running} A different time shows that the agent has
  /// restarted, and may have lost the request.
  private Optional<Long> findAgent() throws IOException {
    Path name = folder.resolve("lock");
    if (!Files.isReadable(name)) {
      return Optional.empty();
    }
    try (DiskFile lock = disk.openRead(name)) {
      return tryLock(lock, LockMode.SHARED)
          ? Optional.empty()
          : Optional.of(Files.getLastModifiedTime(name).toMillis());
    }
  }
}
