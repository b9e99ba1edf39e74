package io.fireweed.server.proxy;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the log of every call, and never what it carries: values, passwords, tokens.
final class CallLog extends ServerStreamTracer.Factory {
  private static final Logger LOG = LoggerFactory.getLogger(CallLog.class);

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    long startNanos = System.nanoTime();
    return new ServerStreamTracer() {
      @Override
      public void streamClosed(Status status) {
        LOG.atInfo()
            .addKeyValue("grpc.method", method)
            .addKeyValue("grpc.code", status.getCode())
            .addKeyValue("grpc.time_ms", (System.nanoTime() - startNanos) / 1_000_000)
            .log("finished call");
      }
    };
  }
}
