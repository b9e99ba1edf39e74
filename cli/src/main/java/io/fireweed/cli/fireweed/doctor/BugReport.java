package io.fireweed.cli.fireweed.doctor;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Redaction;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.diagnosis.Survey;
import io.fireweed.settings.Settings;
import io.fireweed.settings.ShownSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `fireweed doctor --report FILE`: what `doctor` and the commands beside it print, as one text
/// without secrets.
final class BugReport {
  static final String FLAG = "report";

  private final Invocation call;
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();
  private final PrintStream page = new PrintStream(text, true, StandardCharsets.UTF_8);
  private Redaction redaction;

  private BugReport(Invocation call) {
    this.call = call;
    this.redaction = Redaction.of(call.terminal().environment());
  }

  static Flag flag() {
    return Flag.string(FLAG, "", "also write a `file` without secrets, to attach to a bug report");
  }

  /// Runs `doctor` as usual, and writes the report even if that fails.
  static ExitCode around(Action doctor, Invocation call) throws IOException {
    Path path = call.pathFlag(FLAG);
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      throw new RefusedException(path + " already exists", "name another file with --report");
    }
    BugReport report = new BugReport(call);
    try (AtomicFile file = AtomicFile.create(LocalDisk.allowingShares(), path)) {
      report.addVersions();
      report.addConfiguration();
      try {
        return report.addDoctor(doctor);
      } finally {
        report.addCommand("status");
        report.addCommand("points");
        report.addCommand("recover", "status");
        file.file().write(report.withoutSecrets().buffer(), 0);
        file.publish();
        call.terminal().out().flush();
        call.terminal()
            .err()
            .println(
                "note: wrote "
                    + path
                    + "; it has names and addresses, so read it before you send it");
      }
    }
  }

  private void addVersions() {
    page.println("A report of Fireweed, made at " + call.now());
    int _ = run(List.of("version"));
    page.println("Java " + Runtime.version());
    page.println(
        Stream.of("os.name", "os.version", "os.arch")
            .map(name -> System.getProperty(name, ""))
            .collect(Collectors.joining(" ")));
  }

  private void addConfiguration() {
    page.println("\n== configuration");
    Path file = call.pathFlag(Configuration.FLAG);
    try {
      if (!Files.isRegularFile(file)) {
        page.println(file + " is not a file");
        return;
      }
      ShownSettings shown = ShownSettings.of(file, call.terminal().environment());
      redaction = shown.redaction();
      page.print(shown.text());
      addEtcdVersions(Configuration.read(call));
    } catch (Fault | CommandFailure | IOException unusable) {
      page.println("Error: " + Failures.message(unusable));
    }
  }

  private void addEtcdVersions(Settings settings) throws IOException {
    page.println("\n== members that answer");
    for (Settings.Cluster cluster : RepositoryFlags.clusters(call, settings)) {
      Survey.versions(cluster.client()).forEach(page::println);
    }
  }

  private ExitCode addDoctor(Action doctor) throws IOException {
    page.println("\n== doctor");
    Terminal typed = call.terminal();
    Terminal copying =
        new Terminal(
            typed.in(),
            alsoToPage(typed.out()),
            alsoToPage(typed.err()),
            false,
            typed.isOutDiscarded(),
            typed.environment(),
            typed.clock(),
            typed.pipes());
    try {
      return doctor.run(at(Hints.advising(at(copying))));
    } catch (RuntimeException | IOException failure) {
      page.println("Error: " + Failures.message(failure));
      throw failure;
    }
  }

  private Invocation at(Terminal terminal) {
    return new Invocation(call.path(), call.arguments(), call.afterDash(), call.flags(), terminal);
  }

  private PrintStream alsoToPage(PrintStream shown) {
    OutputStream both =
        new OutputStream() {
          @Override
          public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            shown.write(bytes, offset, length);
            text.write(bytes, offset, length);
          }

          @Override
          public void flush() {
            shown.flush();
          }
        };
    return new PrintStream(both, true, StandardCharsets.UTF_8);
  }

  /// None of these commands needs the recovery kit, or shows a value.
  private void addCommand(String... verb) {
    page.println("\n== " + String.join(" ", verb));
    List<String> words = new ArrayList<>(List.of(verb));
    Stream.of(Configuration.FLAG, RepositoryFlags.CLUSTER, Configuration.SECOND)
        .filter(call::isGiven)
        .forEach(flag -> words.add("--" + flag + "=" + call.text(flag)));
    page.println("exit code " + run(words));
  }

  private int run(List<String> words) {
    Terminal terminal =
        new Terminal(page, page, false, call.terminal().environment()).withClock(call.clock());
    return new CommandLine(call.program(), Dialect.FIREWEED, terminal)
        .run(words.toArray(String[]::new));
  }

  private Bytes withoutSecrets() {
    return Bytes.ofUtf8(redaction.apply(text.toString(StandardCharsets.UTF_8)));
  }
}
