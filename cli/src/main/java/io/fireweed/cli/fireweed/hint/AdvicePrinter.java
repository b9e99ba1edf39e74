package io.fireweed.cli.fireweed.hint;

import io.fireweed.cli.command.PrintedCommand;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.pod.KitSecret;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lays out one [Advice] with its commands completed.
///
/// A call of `fireweed` stands after a colon and ends its line, so that it can be copied. The words
/// after it continue on the next line, indented by the width of the label.
final class AdvicePrinter {
  private static final String USUAL_LABEL = "hint: ";
  private static final String KEY_FILES = "KIT >>CONFIGURATION";
  private static final Pattern LABEL =
      Pattern.compile(
          "(?m)^( *)(?:\\[[a-z-]+] )?((?:hint|note|warning|missing|Error|waiting|next|else|in doubt):? +)");

  private final CallContext facts;
  private final String newLine;
  private final StringBuilder printed = new StringBuilder();
  private boolean isAfterCall;

  private AdvicePrinter(CallContext facts, int indent) {
    this.facts = facts;
    this.newLine = "\n" + " ".repeat(indent);
  }

  static String print(Advice advice, CallContext facts) {
    Matcher found = LABEL.matcher(advice.text());
    String label = found.find() ? found.group(1) + found.group(2) : USUAL_LABEL;
    AdvicePrinter printer = new AdvicePrinter(facts, label.length());
    for (Advice.Part part : advice.parts()) {
      switch (part) {
        case Advice.Words(String words) -> printer.addWords(words);
        case Advice.Point(String name) -> printer.add(NextCommand.withRepository(name, facts));
        case Advice.Command command -> printer.addCommand(command);
      }
    }
    printer.addKitSecret();
    return printer.printed.toString();
  }

  /// After a call, the end of the line replaces the punctuation.
  private void addWords(String words) {
    add(isAfterCall ? words.replaceFirst("^[;,.:)]? *", "") : words);
  }

  private void add(String text) {
    if (!text.isEmpty()) {
      printed.append(isAfterCall && !text.startsWith("\n") ? newLine : "").append(text);
      isAfterCall = false;
    }
  }

  private void addCommand(Advice.Command command) {
    String text = command.text();
    if (command.call().startsWith("fireweed ")) {
      addCall(command);
    } else if (text.startsWith("etcdctl ")) {
      add(
          EtcdctlCommand.program(facts.call().terminal().environment(), text)
              + text.substring("etcdctl".length()));
    } else {
      add(text.replace(KEY_FILES, keyFiles()));
    }
  }

  /// Stored advice of another release may have a verb or an argument that is unknown here.
  private void addCall(Advice.Command command) {
    PrintedCommand call = PrintedCommand.read(facts.call().program(), command.call());
    if (call.verb().isEmpty() && !call.words().contains("...")) {
      add(command.text());
      return;
    }
    int last = printed.length() - 1;
    if (last > 0 && printed.charAt(last) == ' ' && Character.isLetter(printed.charAt(last - 1))) {
      printed.insert(last, ':');
    }
    add(command.launcher() + new NextCommand(call, facts, command.machine()).text());
    isAfterCall = true;
    addWords(command.call().substring(call.end()));
  }

  /// {@return the two files of the command that copies keys, as far as they are known}
  private String keyFiles() {
    return facts.identities().reversed().stream().findFirst().map(ShellWord::of).orElse("KIT")
        + " >>"
        + facts.findConfiguration().map(ShellWord::of).orElse("CONFIGURATION");
  }

  /// Says how a pod gets the recovery kit, if the advice names `--identity`.
  private void addKitSecret() {
    if (printed.indexOf(" --identity") >= 0) {
      KitSecret.findHint(facts.call().terminal().environment())
          .ifPresent(
              hint -> printed.append(newLine).append("Instead of --identity, ").append(hint));
    }
  }
}
