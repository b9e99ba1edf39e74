package io.fireweed.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A call of a program that is advised to people, split by the verbs and flags of that program.
///
/// It ends with its line, at punctuation, or at a word that its command cannot take.
///
/// @param end where it ends in the text, before any punctuation
/// @param path the commands from the program down to the one that is named
/// @param words what follows their names, quoted as in the text
/// @param arguments those of the words that are neither flags nor their values
public record PrintedCommand(
    int end, List<Command> path, List<String> words, List<String> arguments) {
  private static final Pattern WORD = Pattern.compile(" ((?:'[^']*+'|\\\\'|[^\\s'(])++)");
  private static final Pattern PUNCTUATION = Pattern.compile("(?:[;,:)]|(?<!\\.\\.)\\.)$");

  public PrintedCommand {
    path = List.copyOf(path);
    words = List.copyOf(words);
    arguments = List.copyOf(arguments);
  }

  /// Reads the call at the start of a text, which begins with the program's name.
  public static PrintedCommand read(Command program, String text) {
    List<Command> path = new ArrayList<>(List.of(program));
    List<String> words = new ArrayList<>();
    List<String> arguments = new ArrayList<>();
    Matcher next = WORD.matcher(text);
    int end = program.name().length();
    boolean isValue = false;
    while (next.region(end, text.length()).lookingAt()) {
      String word = PUNCTUATION.matcher(next.group(1)).replaceFirst("");
      Optional<Command> child =
          path.getLast().children().stream().filter(one -> one.name().equals(word)).findFirst();
      if (child.isPresent()) {
        path.add(child.get());
      } else if (isValue || word.startsWith("-")) {
        isValue = !isValue && findFlag(path, word).filter(flag -> !flag.isSwitch()).isPresent();
        words.add(word);
      } else if (isArgument(path.getLast(), arguments, word)) {
        words.add(word);
        arguments.add(word);
      } else {
        break;
      }
      end = next.start(1) + word.length();
    }
    return new PrintedCommand(end, path, words, arguments);
  }

  private static boolean isArgument(Command command, List<String> before, String word) {
    if (!(command.body() instanceof Command.Body.Leaf(ArgumentCount count, Action _))) {
      return word.equals("...");
    }
    int most =
        switch (count) {
          case ArgumentCount.Any _ -> Integer.MAX_VALUE;
          case ArgumentCount.None _ -> 0;
          case ArgumentCount.Between between -> between.max();
        };
    return !word.isEmpty() && before.size() < most;
  }

  private static Optional<Flag> findFlag(List<Command> path, String word) {
    return path.stream()
        .flatMap(command -> command.flags().stream())
        .filter(flag -> word.equals("--" + flag.name()) || word.equals("-" + flag.shorthand()))
        .findFirst();
  }

  /// {@return the names below the program's, such as `node join`}
  public String verb() {
    return String.join(" ", path.stream().skip(1).map(Command::name).toList());
  }

  /// {@return whether its command knows the flag of this name}
  public boolean takes(String flag) {
    return findFlag(path, "--" + flag).isPresent();
  }

  /// {@return whether the flag of this name is among its words, in either spelling}
  public boolean has(String flag) {
    return words.stream()
        .flatMap(word -> findFlag(path, word.replaceFirst("(?s)=.*", "")).stream())
        .anyMatch(found -> found.name().equals(flag));
  }
}
