package io.fireweed.host;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  /// {@return the failure as one of a limit, if any of its causes names a limit}
  public static Optional<Finding> find(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    for (Throwable cause : causes) {
      String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
      for (ProcessLimit limit : values()) {
        if (text.contains(limit.words)) {
          return Optional.of(limit.finding(cause));
        }
      }
    }
    return Optional.empty();
  }

  private Finding finding(Throwable cause) {
    return new Finding(
        Code.WRONG_SETTING,
        FailureText.of(cause)
            + findValue().map(value -> "; this process is limited to " + value).orElse(""),
        "raise the limit with ulimit %s, or with %s= in a systemd unit%s"
            .formatted(
                flag,
                unitSetting,
                this == FILE_SIZE ? ". Some file systems, such as FAT, have a limit too" : ""));
  }

  /// {@return the soft limit with its unit, such as `96 files`}
  private Optional<String> findValue() {
    try {
      return Pattern.compile(row + " +(\\d+) +\\S+ +(\\w+)")
          .matcher(Files.readString(Path.of("/proc/self/limits")))
          .results()
          .map(found -> found.group(1) + " " + found.group(2))
          .findFirst();
    } catch (IOException noneLeft) {
      return Optional.empty();
    }
  }
}
