package io.fireweed.restore.drill;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.host.PrivateFolder;
import io.fireweed.host.Retry;
import io.fireweed.host.TemporaryFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The private directory of one drill, the processes that work in it, their sockets, and their end.
///
/// The end comes once: when the drill closes this, or when the program is told to end meanwhile
/// (SIGINT, SIGTERM). In the second case the thread of the drill is interrupted and waited for, so
/// that it makes nothing new while everything goes.
///
/// Lock: `this` guards `processes`, `folders` and `closed`.
final class WorkArea implements AutoCloseable {
  private static final String KEPT_PREFIX = "fireweed-drill-";

  /// This is short, because the members have served their purpose or have failed.
  private static final Duration OBEY_LIMIT = Duration.ofSeconds(2);

  private static final Duration WORKER_LIMIT = Duration.ofSeconds(3);
  private static final int DELETE_ATTEMPTS_MAX = 20;
  private static final Duration DELETE_PAUSE = Duration.ofMillis(50);

  private final Path directory;
  private final Thread worker = Thread.currentThread();
  private final CountDownLatch workerDone = new CountDownLatch(1);
  private final Thread hook = new Thread(this::endAtExit, "drill-end");
  private final List<EtcdProcess> processes = new ArrayList<>();

  /// Those that go at the end.
  private final List<PrivateFolder> folders = new ArrayList<>();

  private volatile boolean interrupted;
  private boolean closed;

  private WorkArea(Path parent, DrillPlan.Remains remains) throws IOException {
    this.directory = begin(parent, remains);
  }

  /// Adds the shutdown hook before it makes the directory. The hook waits for this lock, so a
  /// signal in between cannot leave the directory behind.
  private synchronized Path begin(Path parent, DrillPlan.Remains remains) throws IOException {
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return switch (remains) {
        case REMOVED -> newFolder(parent);
        case KEPT -> Files.createTempDirectory(parent, KEPT_PREFIX);
      };
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  /// Creates a directory of its own, for this user only, inside `parent`.
  ///
  /// @throws NotFoundException if `parent` is no directory
  static WorkArea open(Path parent, DrillPlan.Remains remains) throws IOException {
    if (!Files.isDirectory(parent)) {
      throw new NotFoundException(
          "open " + parent + ": no such directory",
          "--work-dir names an existing directory; a new one is made inside it");
    }
    return new WorkArea(parent.toAbsolutePath(), remains);
  }

  Path directory() {
    return directory;
  }

  /// {@return whether the program has been told to end}
  boolean isInterrupted() {
    return interrupted;
  }

  /// {@return sockets for three members, in a new folder that goes with this} That is not the
  /// directory of the data, whose path may be one that no socket can have.
  synchronized TrialSockets newSockets() throws IOException {
    requireOpen("a member");
    return TrialSockets.in(newFolder(TemporaryFolders.forSockets()));
  }

  private Path newFolder(Path parent) throws IOException {
    folders.add(PrivateFolder.createIn(parent));
    return folders.getLast().path();
  }

  private void requireOpen(String name) throws IOException {
    if (closed || interrupted) {
      throw new IOException("interrupted before " + name + " was started");
    }
  }

  /// Starts a process that ends with this.
  ///
  /// @param folder its working directory, if that is not ours
  synchronized EtcdProcess start(String name, List<String> command, Optional<Path> folder, Path log)
      throws IOException {
    requireOpen(name);
    EtcdProcess process = EtcdProcess.start(name, command, folder, log);
    processes.add(process);
    return process;
  }

  /// Ends the processes and removes the directory.
  @Override
  public void close() throws IOException {
    workerDone.countDown();
    if (interrupted) {
      return;
    }
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The program ends meanwhile: the hook finds nothing left to do.
      return;
    }
  }

  private synchronized void end() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    processes.forEach(EtcdProcess::terminate);
    processes.forEach(process -> process.stop(OBEY_LIMIT));
    for (PrivateFolder folder : folders) {
      remove(folder);
    }
  }

  private void endAtExit() {
    synchronized (this) {
      interrupted = true;
    }
    worker.interrupt();
    try {
      boolean done = workerDone.await(WORKER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      assert done || worker.isAlive();
      end();
    } catch (InterruptedException | IOException e) {
      throw new IllegalStateException("the end of a drill failed", e);
    }
  }

  /// Tries again for a while: a thread that is being interrupted may still create a file.
  private static void remove(PrivateFolder folder) throws IOException {
    Retry retry = Retry.every(DELETE_PAUSE).atMost(DELETE_ATTEMPTS_MAX);
    while (true) {
      try {
        folder.close();
        return;
      } catch (IOException e) {
        if (!retry.again()) {
          throw e;
        }
      }
    }
  }
}
