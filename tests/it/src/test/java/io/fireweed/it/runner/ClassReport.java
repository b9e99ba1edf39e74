package io.fireweed.it.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/// The outcomes of all tests of one class.
public record ClassReport(String className, Duration took, List<Outcome> outcomes) {
  public ClassReport {
    outcomes = List.copyOf(outcomes);
  }

  static Path file(Path folder, String className) {
    return folder.resolve("TEST-" + className + ".xml");
  }

  public long count(Outcome.Result result) {
    return outcomes.stream().filter(outcome -> outcome.result() == result).count();
  }

  /// Writes it whole or not at all, in the form of Surefire's reports, which `./dev` adds up.
  void write(Path folder) {
    StringBuilder text = new StringBuilder();
    text.append(
        "<testsuite name=\"%s\" time=\"%d\" tests=\"%d\" failures=\"%d\" skipped=\"%d\">\n"
            .formatted(
                className,
                took.toSeconds(),
                outcomes.size(),
                count(Outcome.Result.FAILED),
                count(Outcome.Result.SKIPPED)));
    for (Outcome outcome : outcomes) {
      text.append("<testcase name=\"%s\" classname=\"%s\">\n".formatted(outcome.name(), className));
      if (outcome.result() != Outcome.Result.PASSED) {
        String element = outcome.result() == Outcome.Result.FAILED ? "failure" : "skipped";
        text.append("<%s message=\"%s\"/>\n".formatted(element, escape(outcome.detail())));
      }
      text.append("</testcase>\n");
    }
    text.append("</testsuite>\n");
    try {
      Files.move(
          Files.writeString(folder.resolve("next"), text),
          file(folder, className),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("\n", "&#10;")
        .replaceAll("[\\p{Cntrl}\\p{Cs}]", " ");
  }
}
