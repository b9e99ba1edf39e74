package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.etcdctl.EtcdCtl;
import io.fireweed.fixtures.PrintedHint;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Site;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// What `doctor` has printed on one machine, for an operator who types exactly that.
///
/// @param kit what the operator puts in the place of `KIT`
record Prescription(Site site, Box asked, Call doctor, Optional<Path> kit) {
  private static final Pattern STEP =
      Pattern.compile("(?m)^(next|else) +([^:\n]*?) on (this machine|m\\d(?:, m\\d)*)(?:: (.*))?$");

  record Line(List<Box> machines, String command) {}

  /// A line that begins with `next` or `else`.
  ///
  /// @param command empty for a step that is done by hand
  record Step(String label, String action, String machines, String command) {}

  static List<Step> stepsIn(String printed) {
    return STEP.matcher(printed)
        .results()
        .map(step ->
            new Step(
                step.group(1),
                step.group(2),
                step.group(3),
                Objects.requireNonNullElse(step.group(4), "")))
        .toList();
  }

  /// {@return the commands of the lines with a label, in their order}
  List<Line> lines(String label) {
    String diagnosis = doctor.text().substring(0, doctor.text().indexOf("\n\n"));
    return stepsIn(diagnosis).stream()
        .filter(step -> step.label().equals(label) && !step.command().isEmpty())
        .map(step -> new Line(machines(step.machines()), step.command()))
        .toList();
  }

  private List<Box> machines(String names) {
    return names.equals("this machine")
        ? List.of(asked)
        : site.all().stream().filter(box -> names.contains(box.name)).toList();
  }

  /// Runs each line `next` on its machines side by side. {@return the calls of the last line}
  List<Call> follow() {
    assertThat(lines("next")).as(doctor::text).isNotEmpty();
    List<Call> last = List.of();
    for (Line line : lines("next")) {
      last = begin(line);
      site.finish(last, 0);
    }
    return last;
  }

  /// Runs the one line `else`.
  void followTheAlternative() {
    assertThat(lines("else")).as(doctor::text).hasSize(1);
    site.finish(begin(lines("else").getFirst()), 0);
  }

  /// On real machines, the configuration has the same path on each.
  List<Call> begin(Line line) {
    return line.machines().stream()
        .map(box ->
            box.type(
                new PrintedHint(line.command()),
                Map.of(
                    configurationOf(asked),
                    configurationOf(box),
                    "KIT",
                    kit.map(Path::toString).orElse("KIT"))))
        .toList();
  }

  /// Begins a printed command of Fireweed's `etcdctl`.
  static Call etcdctl(Site site, PrintedHint command) {
    List<String> words = command.words();
    return site.call(
        "etcdctl",
        out ->
            new CommandLine(
                    EtcdCtl.program(), Dialect.ETCD, new Terminal(out, out, false, Map.of()))
                .run(words.toArray(String[]::new)));
  }

  static String configurationOf(Box box) {
    return box.home.resolve("fireweed.yaml").toString();
  }
}
