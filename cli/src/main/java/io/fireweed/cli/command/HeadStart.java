package io.fireweed.cli.command;

import java.math.BigDecimal;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.ZoneId;
import java.util.logging.LogManager;

/// Sets up, on a second core, those parts of the JDK that a program is about to need.
///
/// The steps stand in the order in which they are needed, and nothing waits for them. None may
/// touch a library: SLF4J warns on standard error when two threads start it.
public final class HeadStart {
  private HeadStart() {}

  /// For a program that runs a member.
  public static void forMember() {
    begin(HeadStart::memberSteps);
  }

  /// For a program that calls one.
  public static void forClient() {
    begin(HeadStart::clientSteps);
  }

  private static void begin(Runnable steps) {
    // What fails here fails again, and is told, where it is needed.
    Thread.ofPlatform()
        .name("head-start")
        .daemon()
        .uncaughtExceptionHandler((_, _) -> {})
        .start(steps);
  }

  static void memberSteps() {
    var _ = ZoneId.systemDefault();
    var _ = BigDecimal.ONE;
    var _ = new SecureRandom();
    // Both link functions of the C library.
    initialize("io.fireweed.format.disk.RangeLock");
    initialize("io.fireweed.format.disk.Flock");
    clientSteps();
  }

  private static void clientSteps() {
    var _ = "%d".formatted(0);
    var _ = LogManager.getLogManager();
    // The first annotation starts the generator of classes.
    var _ = Runnable.class.getAnnotations();
    var _ = InetAddress.getLoopbackAddress();
  }

  private static void initialize(String name) {
    try {
      Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new LinkageError(name, e);
    }
  }
}
