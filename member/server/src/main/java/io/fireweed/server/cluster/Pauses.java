package io.fireweed.server.cluster;

import io.fireweed.host.Waiting;
import java.time.Duration;

/// Time for whoever asks again and again: this machine's in a program, made in a test.
public interface Pauses {
  /// {@return now, in the manner of [System#nanoTime()]}
  long nanoTime();

  /// Waits.
  void pause(Duration length) throws InterruptedException;

  /// {@return this machine's time}
  static Pauses ofThisMachine() {
    return new Pauses() {
      @Override
      public long nanoTime() {
        return System.nanoTime();
      }

      @Override
      public void pause(Duration length) throws InterruptedException {
        Waiting.sleep(length);
      }
    };
  }
}
