package io.fireweed.cli.command;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The commands, examples and flags of a program as Markdown, for the manual.
public final class MarkdownReference {
  /// A flag that this many commands have is explained once, at the end of the page. Of several such
  /// flags with one name, only the most common is.
  private static final int SHARED_FROM_COUNT = 4;

  private final StringBuilder page = new StringBuilder();
  private final Collection<Flag> shared;

  private MarkdownReference(Command program) {
    Map<Flag, Long> counts =
        leavesBelow(List.of(program))
            .flatMap(path -> path.getLast().flags().stream())
            .collect(Collectors.groupingBy(flag -> flag, Collectors.counting()));
    shared =
        counts.entrySet().stream()
            .filter(entry -> entry.getValue() >= SHARED_FROM_COUNT)
            .sorted(
                Map.Entry.<Flag, Long>comparingByValue()
                    .reversed()
                    .thenComparing(entry -> entry.getKey().usage()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toMap(Flag::name, flag -> flag, (first, _) -> first))
            .values();
  }

  /// {@return an index, a section for each topic of the program, and its shared flags}
  public static String of(Command program) {
    MarkdownReference reference = new MarkdownReference(program);
    reference.index(program);
    for (Guidance.Topic topic : program.guidance().topics()) {
      reference.paragraph("## " + topic.title());
      leavesOf(program, topic).forEach(reference::command);
    }
    reference.paragraph("## Shared flags");
    reference.table(Stream.concat(program.flags().stream(), reference.shared.stream()).toList());
    return reference.page.toString();
  }

  private void index(Command program) {
    page.append("| task | commands |\n|---|---|\n");
    for (Guidance.Topic topic : program.guidance().topics()) {
      row(
          topic.title(),
          leavesOf(program, topic).map(MarkdownReference::link).collect(Collectors.joining(", ")));
    }
  }

  private static String link(List<Command> path) {
    return "[`%s`](#%s)"
        .formatted(
            Help.pathText(path.subList(1, path.size())), Help.pathText(path).replace(' ', '-'));
  }

  private void command(List<Command> path) {
    Command command = path.getLast();
    paragraph("### " + Help.pathText(path));
    paragraph(command.summary() + ".");
    paragraph("```text\n" + Help.usageLine(path) + "\n\n" + command.guidance().script() + "\n```");
    table(command.flags().stream().filter(flag -> !shared.contains(flag)).toList());
    String others =
        command.flags().stream()
            .filter(shared::contains)
            .map(flag -> "`--" + flag.name() + "`")
            .sorted()
            .collect(Collectors.joining(", "));
    if (!others.isEmpty()) {
      paragraph("[Shared flags](#shared-flags): " + others + ".");
    }
  }

  private void table(List<Flag> flags) {
    if (!flags.isEmpty()) {
      paragraph("| flag | meaning |\n|---|---|");
      flags.stream()
          .sorted(Comparator.comparing(Flag::name).thenComparing(Flag::usage))
          .forEach(flag -> row("`" + Help.left(flag).strip() + "`", Help.right(flag)));
    }
  }

  private void row(String left, String right) {
    page.append("| %s | %s |\n".formatted(left.replace("|", "\\|"), right.replace("|", "\\|")));
  }

  private void paragraph(String text) {
    page.append('\n').append(text).append('\n');
  }

  private static Stream<List<Command>> leavesOf(Command program, Guidance.Topic topic) {
    return topic.commandsOf(program).stream().flatMap(one -> leavesBelow(List.of(program, one)));
  }

  private static Stream<List<Command>> leavesBelow(List<Command> path) {
    List<Command> children = path.getLast().children();
    return children.isEmpty()
        ? Stream.of(path)
        : children.stream()
            .flatMap(child -> leavesBelow(Stream.concat(path.stream(), Stream.of(child)).toList()));
  }
}
