package io.fireweed.host;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A limit of the process that has made something fail. Libraries wrap such a failure in exceptions
/// that look like a defect.
public enum ProcessLimit {
  OPEN_FILES("too many open files", "Max open files", "-n", "LimitNOFILE"),
  THREADS("unable to create native thread", "Max processes", "-u", "TasksMax"),
  FILE_SIZE("file too large", "Max file size", "-f", "LimitFSIZE");

  private static final int MAX_CAUSES = 20;

  /// A failed command has closed some files by the time its failure is told.
  private static final int FEW_FILES = 32;

  private static volatile Optional<String> limitsAtStart = Optional.empty();

  private final String words;
  private final String row;
  private final String flag;
  private final String unitSetting;

  ProcessLimit(String words, String row, String flag, String unitSetting) {
    this.words = words;
    this.row = row;
    this.flag = flag;
    this.unitSetting = unitSetting;
  }

  /// Reads the limits while the process can still open a file, and the archive with this class.
  public static void readEarly() {
    limitsAtStart = readLimits();
  }

  /// {@return the failure as one of a limit, if any of its causes names a limit} Java reports an
  /// archive that it could not open as a missing class, so that counts if few files can be opened.
  public static Optional<Finding> find(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    for (Throwable cause : causes) {
      String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
      for (ProcessLimit limit : values()) {
        if (text.contains(limit.words)) {
          return Optional.of(limit.finding(FailureText.of(cause)));
        }
      }
    }
    return causes.stream().anyMatch(LinkageError.class::isInstance) && !canOpen(FEW_FILES)
        ? Optional.of(OPEN_FILES.finding("cannot load a part of this program: too many open files"))
        : Optional.empty();
  }

  private static boolean canOpen(int count) {
    try (InputStream _ = new FileInputStream("/dev/null")) {
      return count == 1 || canOpen(count - 1);
    } catch (IOException failure) {
      return !String.valueOf(failure.getMessage())
          .toLowerCase(Locale.ROOT)
          .contains(OPEN_FILES.words);
    }
  }

  private Finding finding(String cause) {
    return new Finding(
        Code.WRONG_SETTING,
        cause + findValue().map(value -> "; this process is limited to " + value).orElse(""),
        "raise the limit with ulimit %s, or with %s= in a systemd unit%s"
            .formatted(
                flag,
                unitSetting,
                this == FILE_SIZE ? ". Some file systems, such as FAT, have a limit too" : ""));
  }

  /// {@return the soft limit with its unit, such as `96 files`}
  private Optional<String> findValue() {
    return Pattern.compile(row + " +(\\d+) +\\S+ +(\\w+)")
        .matcher(readLimits().or(() -> limitsAtStart).orElse(""))
        .results()
        .map(found -> found.group(1) + " " + found.group(2))
        .findFirst();
  }

  private static Optional<String> readLimits() {
    try (InputStream in = new FileInputStream("/proc/self/limits")) {
      return Optional.of(new String(in.readAllBytes(), StandardCharsets.US_ASCII));
    } catch (IOException noneLeft) {
      return Optional.empty();
    }
  }
}
