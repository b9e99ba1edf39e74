package io.fireweed.archive.store;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.Function;

/// Tries a request a few times, each within a time limit. No library retries below it.
///
/// @param timeout for a request that moves few bytes
/// @param translation of a library's failure; only an [UnavailableException] is tried again
record Attempts(String location, Duration timeout, Function<Exception, Fault> translation) {
  private static final int TRIES = 4;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(400);
  private static final long SLOWEST_BYTES_PER_SECOND = 32 << 10;

  /// {@return the time that one try has for so many bytes}
  Duration limit(long sizeBytes) {
    return timeout.plusSeconds(sizeBytes / SLOWEST_BYTES_PER_SECOND);
  }

  <T> T run(String name, Step<T> request) throws IOException {
    return run(name, timeout, request);
  }

  <T> T run(String name, Duration limit, Step<T> request) throws IOException {
    Retry retry = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE).scattered().atMost(TRIES);
    try {
      while (true) {
        try {
          return once(limit, request);
        } catch (IOException | RuntimeException failure) {
          Fault fault = failure instanceof Fault told ? told : translation.apply(failure);
          if (retry.isOver() || !(fault instanceof UnavailableException)) {
            throw located(name, fault, failure);
          }
        }
        Waiting.sleep(retry.nextPause());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(where(name) + ": interrupted");
    }
  }

  String where(String name) {
    return Stores.below(location, name);
  }

  /// Sockets have no time limit for writing, but one closes when its virtual thread is interrupted.
  private static <T> T once(Duration limit, Step<T> request)
      throws IOException, InterruptedException {
    FutureTask<T> task = new FutureTask<>(request::run);
    try {
      if (!Thread.startVirtualThread(task).join(limit)) {
        throw new UnavailableException(
            "expected an answer within " + limit.toSeconds() + " s, found none");
      }
      return Waiting.on(task);
    } finally {
      task.cancel(true);
    }
  }

  private Fault located(String name, Fault fault, Exception cause) {
    String message = where(name) + ": " + fault.getMessage();
    Fault located =
        fault instanceof UnavailableException
            ? new UnavailableException(
                message + " (tried " + TRIES + " times)",
                fault.hint().orElse("check the store and the way to it, then try again"))
            : fault instanceof NotFoundException
                ? new NotFoundException(message, fault.hint().orElse("check the location"))
                : new RefusedException(message, fault.hint().orElse("check the location"));
    // Without the library's text, which may quote a signed request.
    located.setStackTrace(cause.getStackTrace());
    return located;
  }
}
