package io.fireweed.bench.member;

import io.fireweed.bench.http2.UnaryLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.function.IntFunction;

/// A number of clients, each with one call in flight, for a time or a number of calls.
final class Load {
  private final Target target;
  private final String method;
  private final IntFunction<byte[]> requests;
  private final Latencies latencies = new Latencies();

  /// @param method `Service/Method`
  /// @param requests gives the next request of a client
  Load(Target target, String method, IntFunction<byte[]> requests) {
    this.target = target;
    this.method = Driver.PACKAGE + method;
    this.requests = requests;
  }

  private interface Length {
    void run(UnaryLoop loop) throws IOException;
  }

  Measured run(int clients, Duration span) throws IOException {
    return measure(clients, loop -> loop.run(span));
  }

  Measured run(int clients, long callCount) throws IOException {
    return measure(clients, loop -> loop.run(callCount));
  }

  private Measured measure(int clients, Length length) throws IOException {
    try (UnaryLoop loop =
        UnaryLoop.connect(
            target.addresses(), target.tls(), method, clients, requests, latencies::add)) {
      Meter meter = Meter.start(target);
      length.run(loop);
      return meter.measured(latencies, (double) latencies.count());
    } catch (IOException e) {
      throw new IOException(target.name() + ": " + method + ": " + e.getMessage(), e);
    }
  }

  static void pause(Duration span) {
    try {
      Thread.sleep(span);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
