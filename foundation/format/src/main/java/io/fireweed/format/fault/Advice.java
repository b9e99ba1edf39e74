package io.fireweed.format.fault;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A text for an operator that keeps its commands apart from its words.
///
/// ```java
/// Advice.of("end the plan: ")
///     .run("fireweed recover cancel REPO")
///     .and("; then on each machine: ")
///     .runAnywhere("fireweed node recover")
/// ```
///
/// The command line completes each command with the repository and the flags of its own call, and
/// never looks for commands in the words. So advice must reach it as this type: after `+` or `%s`,
/// a command is printed with its bare `REPO`. Storage and JSON get the [#text], which
/// [StoredAdvice] reads back.
///
/// @param parts in the order of the text; words that follow each other are one part
public record Advice(List<Part> parts) implements Serializable {
  public static final Advice NONE = new Advice(List.of());

  public sealed interface Part extends Serializable {
    String text();
  }

  public record Words(String text) implements Part {}

  /// @param launcher what is typed before the call, such as `sudo` and a blank; usually empty
  /// @param call quoted for a shell, with `REPO` and `-c FILE` for what the command line knows
  public record Command(String launcher, String call, Machine machine) implements Part {
    @Override
    public String text() {
      return launcher + call;
    }
  }

  /// A restore point that a sentence names, such as `REPO@latest`.
  public record Point(String text) implements Part {}

  /// Where a command is to be typed.
  public enum Machine {
    THIS,
    ANY
  }

  public Advice {
    List<Part> merged = new ArrayList<>();
    for (Part part : parts) {
      if (part instanceof Words && !merged.isEmpty() && merged.getLast() instanceof Words) {
        merged.add(new Words(merged.removeLast().text() + part.text()));
      } else if (!part.text().isEmpty()) {
        merged.add(part);
      }
    }
    parts = List.copyOf(merged);
  }

  public static Advice of(String words) {
    return NONE.and(words);
  }

  /// {@return advice that begins with a command for this machine}
  public static Advice toRun(String command) {
    return NONE.run(command);
  }

  public static Advice join(String separator, List<Advice> all) {
    return all.stream().reduce((first, next) -> first.and(separator).and(next)).orElse(NONE);
  }

  public Advice and(String words) {
    return with(new Words(words));
  }

  public Advice and(Advice more) {
    return new Advice(Stream.concat(parts.stream(), more.parts.stream()).toList());
  }

  /// Adds a command for this machine.
  public Advice run(String command) {
    return with(new Command("", command, Machine.THIS));
  }

  /// Adds a command that other machines run too, so it gets neither `--machine-id` nor `--from`.
  public Advice runAnywhere(String command) {
    return with(new Command("", command, Machine.ANY));
  }

  /// Adds the operator's own call, to be typed again behind a launcher such as `sudo`.
  public Advice runAgainWith(String launcher) {
    return with(new Command(launcher + " ", "fireweed ...", Machine.THIS));
  }

  /// Adds a restore point, such as `REPO@latest`.
  public Advice point(String name) {
    return with(new Point(name));
  }

  public Advice map(UnaryOperator<Part> change) {
    return new Advice(parts.stream().map(change).toList());
  }

  public Advice mapWords(UnaryOperator<String> change) {
    return map(part -> part instanceof Words(String text) ? new Words(change.apply(text)) : part);
  }

  /// {@return each line without the blanks that indent it}
  public List<Advice> lines() {
    List<Advice> lines = new ArrayList<>(List.of(NONE));
    for (Part part : parts) {
      if (part instanceof Words(String text)) {
        String[] pieces = text.split("\n *", -1);
        lines.add(lines.removeLast().and(pieces[0]));
        Stream.of(pieces).skip(1).map(Advice::of).forEach(lines::add);
      } else {
        lines.add(lines.removeLast().with(part));
      }
    }
    return lines.stream().filter(line -> !line.isEmpty()).toList();
  }

  public boolean isEmpty() {
    return parts.isEmpty();
  }

  /// {@return the whole text, in which the commands still have their placeholders}
  public String text() {
    return parts.stream().map(Part::text).collect(Collectors.joining());
  }

  @Override
  public String toString() {
    return text();
  }

  private Advice with(Part part) {
    return and(new Advice(List.of(part)));
  }
}
