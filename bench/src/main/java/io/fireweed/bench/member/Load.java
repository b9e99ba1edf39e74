package io.fireweed.bench.member;

import io.fireweed.bench.http2.UnaryLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.function.IntFunction;

/// A number of clients, each with one call in flight, until the time is over.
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

  Measured run(int clients, Duration span) throws IOException {
    try (UnaryLoop loop =
        UnaryLoop.connect(target.addresses(), method, clients, requests, latencies::add)) {
      Meter meter = Meter.start(target);
      loop.run(span);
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
