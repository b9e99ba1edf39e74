package io.fireweed.cli.command;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The part of a command's help that is meant for newcomers.
///
/// @param topics the headings under which the help lists the commands of a group
/// @param signposts by a word that people take for a command, the calls that do what they mean
public record Guidance(
    List<Example> examples, List<Topic> topics, Map<String, List<Example>> signposts) {
  static final Guidance NONE = new Guidance(List.of(), List.of());

  /// A whole command line, and the task that it does.
  public record Example(String task, String line) {}

  /// A heading, and the names of its commands in the order in which they are listed.
  public record Topic(String title, List<String> names) {
    public Topic {
      names = List.copyOf(names);
    }

    /// {@return the commands of `group` that belong under this heading}
    List<Command> commandsOf(Command group) {
      return names.stream()
          .flatMap(name -> group.children().stream().filter(child -> child.name().equals(name)))
          .toList();
    }
  }

  public Guidance {
    examples = List.copyOf(examples);
    topics = List.copyOf(topics);
    signposts = Map.copyOf(signposts);
  }

  public Guidance(List<Example> examples, List<Topic> topics) {
    this(examples, topics, Map.of());
  }

  /// {@return the calls for a word that is no command, as a shell script}
  Optional<String> findSignpost(String word) {
    return Optional.ofNullable(signposts.get(word)).map(Guidance::script);
  }

  /// {@return the examples as a shell script, each under a comment that names its task}
  String script() {
    return script(examples);
  }

  private static String script(List<Example> examples) {
    return String.join(
        "\n", examples.stream().map(one -> "# " + one.task() + "\n" + one.line()).toList());
  }
}
