package io.fireweed.embedded;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// The provider of the relocated SLF4J. Public for the service loader alone.
public final class LogBridge implements SLF4JServiceProvider {
  /// The member's loggers get their usual names back. Those of libraries keep the prefix, which
  /// tells them from the user's own copies.
  private static final String PREFIX_OF_OURS = "^io[.]fireweed[.]shaded[.](?=io[.]fireweed[.])";

  private final Map<String, Logger> loggers = new ConcurrentHashMap<>();
  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter context = new NOPMDCAdapter();

  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> loggers.computeIfAbsent(usualName(name), LogBridge::open);
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return context;
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0";
  }

  @Override
  public void initialize() {}

  /// A member's ports log under its name too, so that one setting of the user's covers all of it.
  private static String usualName(String name) {
    return name.replaceFirst(PREFIX_OF_OURS, "")
        .replaceFirst("^(io[.]fireweed[.])(?=net[.])", "$1server.");
  }

  private static Logger open(String name) {
    return new BridgedLogger(
        name, Slf4jSink.find(name).orElseGet(() -> new JdkSink(System.getLogger(name))));
  }
}
