package io.fireweed.cli.command;

import io.fireweed.format.text.Humanize;
import io.fireweed.host.Progress;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;

/// Progress on standard error: one line that redraws itself on a terminal, else one line every ten
/// seconds. It shows the share done, the rate and the time left.
public final class ProgressLine implements Progress, AutoCloseable {
  private static final long REDRAW_NANOS = Duration.ofMillis(200).toNanos();
  private static final long LINE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final double NANOS_PER_SECOND = 1e9;
  private static final String CLEAR_LINE = "\r\u001b[K";

  private final Terminal terminal;
  private final LongSupplier nanoTime;
  private String step = "";
  private long stepStart;
  private long doneAtStart;
  private long lastShown;
  private boolean drawn;

  /// @param nanoTime the clock, as `System::nanoTime`
  public ProgressLine(Terminal terminal, LongSupplier nanoTime) {
    this.terminal = terminal;
    this.nanoTime = nanoTime;
  }

  @Override
  public synchronized void update(String name, long done, long total, Unit unit) {
    long now = nanoTime.getAsLong();
    // A step may begin in the middle, and one of the same name may follow it.
    if (!name.equals(step) || done < doneAtStart) {
      step = name;
      doneAtStart = done;
      stepStart = now;
      lastShown = now;
      return;
    }
    if (now - lastShown < (terminal.interactive() ? REDRAW_NANOS : LINE_NANOS)) {
      return;
    }
    lastShown = now;
    String line = describe(done, total, unit, now - stepStart);
    if (terminal.interactive()) {
      terminal.err().print(CLEAR_LINE + line);
      terminal.err().flush();
      drawn = true;
    } else {
      terminal.err().println(line);
    }
  }

  private String describe(long done, long total, Unit unit, long nanos) {
    double rate = nanos <= 0 ? 0 : (done - doneAtStart) / (nanos / NANOS_PER_SECOND);
    StringBuilder line = new StringBuilder(step).append(": ").append(amount(done, unit));
    if (total > 0) {
      line.append(" of ").append(amount(total, unit));
      line.append(String.format(Locale.ROOT, ", %d %%", Math.min(100, done * 100 / total)));
    }
    line.append(", ").append(amount((long) rate, unit)).append("/s");
    // Before a hundredth is done, the rate tells little of the rest.
    if (rate > 0 && total > done && (done - doneAtStart) * 100.0 >= total - doneAtStart) {
      long seconds = (long) Math.ceil((total - done) / rate);
      line.append(", ")
          .append(seconds < 120 ? seconds + " s" : Math.ceilDiv(seconds, 60) + " min")
          .append(" left");
    }
    return line.toString();
  }

  private static String amount(long value, Unit unit) {
    return switch (unit) {
      case BYTES -> String.format(Locale.ROOT, "%.1f MiB", value / (double) (1 << 20));
      case REVISIONS -> Humanize.count(value, "revision");
      case ITEMS -> Long.toString(value);
    };
  }

  /// Removes the line.
  @Override
  public synchronized void close() {
    if (drawn) {
      terminal.err().print(CLEAR_LINE);
      terminal.err().flush();
    }
  }
}
