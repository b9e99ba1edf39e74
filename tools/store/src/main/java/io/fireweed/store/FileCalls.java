package io.fireweed.store;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.DurationText;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Runs calls of a file system that may hang, as a share does whose server is gone.
///
/// Nothing ends such a call, and even closing its file would hang. So each call runs on another
/// thread, and its caller gives up when the call has made no progress for a time. The thread stays
/// behind until the kernel releases it. Meanwhile the same call fails at once, and is tried again
/// only after growing pauses, so that an outage of days leaves few threads.
public final class FileCalls {
  /// As long as a request to a bucket may take.
  public static final Duration USUAL_LIMIT = Duration.ofSeconds(30);

  private static final Duration GLANCE = Duration.ofSeconds(2);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(15);

  /// The time is counted in such steps, so that it does not run while this process is suspended.
  private static final Duration STEP = Duration.ofMillis(100);

  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("file-call").factory());

  /// By verb and path. It is shared by all stores, because the agent opens its store again for each
  /// reading.
  private static final Map<String, Stuck> STUCK = new ConcurrentHashMap<>();

  private final Duration limit;
  private final Duration longestWait;
  private final Consumer<String> say;
  private volatile boolean hasAnswered;

  /// The call that was given up last, unless another has been answered since. While it hangs, other
  /// calls get only a glance, so that a command with many paths waits the full limit once.
  private volatile Optional<Future<?>> unanswered = Optional.empty();

  /// What runs on the other thread.
  public interface Work<T> {
    T run(Pulse pulse) throws IOException;
  }

  /// Takes the signs of progress of a [Work].
  public interface Pulse {
    /// Starts the time limit anew.
    ///
    /// @param nextBytes what the next step may have to move without a further sign
    /// @throws InterruptedIOException if the caller has given up, so that nothing changes late
    void beat(long nextBytes) throws InterruptedIOException;
  }

  /// How long a caller waits.
  public enum Patience {
    BRIEF,
    /// For the longest wait, if the file system has answered before.
    PERSISTENT
  }

  /// A call that was given up, and has not ended.
  private record Stuck(Future<?> call, Duration pause, long sinceNanos) {
    boolean holdsOff() {
      return !call.isDone() && System.nanoTime() - sinceNanos < pause.toNanos();
    }
  }

  /// @param limit how long a call may be without progress
  /// @param longestWait how much longer a persistent caller waits
  /// @param say takes a line for the operator when that longer wait begins
  public FileCalls(Duration limit, Duration longestWait, Consumer<String> say) {
    this.limit = limit;
    this.longestWait = longestWait;
    this.say = say;
  }

  /// {@return what a look at a path shows; nothing if it fails, or gets no answer in two seconds}
  /// This is for callers that can do without the answer.
  public static <T> Optional<T> glance(Path path, Step<T> look) {
    try {
      return Optional.of(
          new FileCalls(GLANCE, Duration.ZERO, _ -> {})
              .run("glance", path, Patience.BRIEF, _ -> look.run()));
    } catch (IOException | UnavailableException unknown) {
      return Optional.empty();
    }
  }

  /// Runs a step for which nobody waits.
  public static void start(Step<?> step) {
    Future<?> _ = THREADS.submit(step::run);
  }

  /// {@return the result of the work}
  ///
  /// @throws UnavailableException if the work has made no progress for too long
  /// @throws IOException what the work threw, as any other exception of it
  public <T> T run(String verb, Path path, Patience patience, Work<T> work) throws IOException {
    String key = verb + " " + path;
    boolean isPersistent = patience == Patience.PERSISTENT && hasAnswered;
    Optional<Stuck> earlier = Optional.ofNullable(STUCK.get(key));
    if (!isPersistent && earlier.filter(Stuck::holdsOff).isPresent()) {
      throw silence(path);
    }
    Call<T> call = new Call<>(work);
    boolean isSuspect = unanswered.filter(last -> !last.isDone()).isPresent();
    Duration silence = isSuspect ? Collections.min(List.of(limit, GLANCE)) : limit;
    if (!call.awaitEnd(silence) && !(isPersistent && awaitLonger(call, path))) {
      call.isGivenUp = true;
      unanswered = Optional.of(call.result);
      STUCK.values().removeIf(stuck -> stuck.call().isDone());
      STUCK.put(key, new Stuck(call.result, pauseAfter(earlier), System.nanoTime()));
      throw silence(path);
    }
    hasAnswered = true;
    unanswered = Optional.empty();
    earlier.ifPresent(stuck -> STUCK.remove(key, stuck));
    return Waiting.on(call.result);
  }

  private boolean awaitLonger(Call<?> call, Path path) throws InterruptedIOException {
    say.accept(
        Code.STORAGE_UNREACHABLE.tag("waiting for the store, for up to ")
            + DurationText.printGo(longestWait)
            + ": "
            + silence(path).getMessage());
    return call.awaitEnd(longestWait);
  }

  private static Duration pauseAfter(Optional<Stuck> earlier) {
    Duration pause =
        earlier
            .filter(stuck -> !stuck.call().isDone())
            .map(stuck -> stuck.pause().multipliedBy(2))
            .orElse(USUAL_LIMIT);
    return pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
  }

  private UnavailableException silence(Path path) {
    return new UnavailableException(
        Code.STORAGE_UNREACHABLE,
        path + ": no answer within " + limit.toSeconds() + " s",
        "is its share still served? Check the server and the way to it, or mount the share again");
  }

  /// One run of a [Work].
  private static final class Call<T> implements Pulse {
    /// The extra time that the last sign of progress has asked for, until the caller has seen it.
    private final AtomicReference<Optional<Duration>> sign =
        new AtomicReference<>(Optional.empty());

    private final Future<T> result;
    private volatile boolean isGivenUp;

    Call(Work<T> work) {
      this.result = THREADS.submit(() -> work.run(this));
    }

    @Override
    public void beat(long nextBytes) throws InterruptedIOException {
      if (isGivenUp) {
        throw new InterruptedIOException("the caller has given up");
      }
      sign.set(Optional.of(SlowestTransfer.timeFor(nextBytes)));
    }

    /// {@return false if the work has been without progress for the given time}
    boolean awaitEnd(Duration silence) throws InterruptedIOException {
      for (Duration left = silence; left.isPositive(); ) {
        try {
          T _ = result.get(STEP.toNanos(), TimeUnit.NANOSECONDS);
          return true;
        } catch (ExecutionException failure) {
          return true;
        } catch (TimeoutException notYet) {
          left = sign.getAndSet(Optional.empty()).map(silence::plus).orElse(left.minus(STEP));
        } catch (InterruptedException e) {
          isGivenUp = true;
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("interrupted while waiting for a file system");
        }
      }
      return false;
    }
  }
}
