package io.fireweed.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A call of a program that stands in a text for people.
///
/// It ends with its line, at punctuation, or at a word that its command cannot take.
///
/// @param end where it ends in the text, before any punctuation
/// @param path the commands from the program down to the one that is named
/// @param words what follows their names, quoted as in the text
/// @param arguments those of the words that are neither flags nor their values
/// @param endsClause whether the end of the line or punctuation follows, and no more words
public record PrintedCommand(
    int end, List<Command> path, List<String> words, List<String> arguments, boolean endsClause) {
  private static final Pattern WORD = Pattern.compile(" ((?:'[^']*+'|\\\\'|[^\\s'(])++)");
  private static final Pattern PUNCTUATION = Pattern.compile("(?:[;,:)]|(?<!\\.\\.)\\.)$");
  private static final Pattern PROSE = Pattern.compile("[a-z]+");

  /// What a plain word such as `data` is, where the command could take another argument.
  public enum PlainWords {
    ARGUMENTS,
    PROSE
  }

  public PrintedCommand {
    path = List.copyOf(path);
    words = List.copyOf(words);
    arguments = List.copyOf(arguments);
  }

  /// Reads the call that begins with the program's name at `start`.
  public static PrintedCommand read(Command program, String text, int start, PlainWords plain) {
    List<Command> path = new ArrayList<>(List.of(program));
    List<String> words = new ArrayList<>();
    List<String> arguments = new ArrayList<>();
    Matcher next = WORD.matcher(text);
    int end = start + program.name().length();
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
      } else if (isArgument(path.getLast(), arguments, word, plain)) {
        words.add(word);
        arguments.add(word);
      } else {
        return new PrintedCommand(end, path, words, arguments, false);
      }
      end = next.start(1) + word.length();
    }
    return new PrintedCommand(end, path, words, arguments, true);
  }

  private static boolean isArgument(
      Command command, List<String> before, String word, PlainWords plain) {
    if (!(command.body() instanceof Command.Body.Leaf(ArgumentCount count, Action _))) {
      return word.equals("...");
    }
    int most =
        switch (count) {
          case ArgumentCount.Any _ -> Integer.MAX_VALUE;
          case ArgumentCount.None _ -> 0;
          case ArgumentCount.Between between -> between.max();
        };
    boolean isKeyword = List.of(command.synopsis().split("[\\[\\]| ]", -1)).contains(word);
    return !word.isEmpty()
        && before.size() < most
        && (plain == PlainWords.ARGUMENTS || isKeyword || !PROSE.matcher(word).matches());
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

  /// {@return whether it names something to do, and as many arguments as that takes}
  public boolean isWhole() {
    return path.getLast().body() instanceof Command.Body.Leaf(ArgumentCount count, Action _)
        && count.complaint(path.getLast(), arguments).isEmpty();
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
