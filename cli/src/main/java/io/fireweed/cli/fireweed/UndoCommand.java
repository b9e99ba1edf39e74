package io.fireweed.cli.fireweed;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.recovery.changes.Cover;
import io.fireweed.recovery.changes.Deletion;
import io.fireweed.recovery.changes.Undo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The call of `fireweed put-back` that takes a deletion back, with what this call was given.
final class UndoCommand {
  private static final String CERT_KEY = ClusterFlags.BESIDE_KEYS.keyFlag();
  private static final String KEY = ClusterFlags.USUAL.keyFlag();

  /// What stands before the `@`.
  private final String repository;

  private final List<String> inherited = new ArrayList<>();

  UndoCommand(Invocation call) {
    if (call.isGiven("cert") != (call.isGiven(KEY) || call.isGiven(CERT_KEY))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--cert and its key file expected together, found one\nhint: to select keys of etcd, use --prefix");
    }
    if (call.text("user").contains(":")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--user expected a name, found a password too, which would be printed\nhint: put it into ETCDCTL_PASSWORD");
    }
    CallFacts facts = new CallFacts(call);
    // A location that may hold a secret is not told. The configuration has it, or else the
    // operator.
    boolean isConfigured = call.arguments().isEmpty();
    Optional<String> told =
        facts.findRepository().filter(place -> isConfigured || call.arguments().contains(place));
    this.repository = told.orElse(isConfigured ? "" : NextCommand.REPO);
    inherit(
        "-c",
        facts
            .findConfiguration()
            .or(() -> Optional.of(call.text(Configuration.FLAG)).filter(_ -> isConfigured)));
    if (call.isOn(Configuration.SECOND)) {
      inherited.add("--" + Configuration.SECOND);
    }
    inherit("--" + RepositoryFlags.IDENTITY, facts.findIdentity());
    for (String flag : List.of(RepositoryFlags.CLUSTER, "history", "endpoints", "cacert", "cert")) {
      inherit("--" + flag, facts.findGiven(flag));
    }
    inherit("--" + CERT_KEY, facts.findGiven(CERT_KEY).or(() -> facts.findGiven(KEY)));
    inherit("--user", facts.findGiven("user"));
  }

  /// {@return the flags that a call takes only to hand them on}
  static List<Flag> flags() {
    return Stream.concat(
            ClusterFlags.BESIDE_KEYS.flags().stream(),
            Stream.of(
                Flag.string(KEY, "", "the same `file` as --" + CERT_KEY + ", as save calls it")))
        .toList();
  }

  private void inherit(String flag, Optional<String> value) {
    value.ifPresent(given -> inherited.addAll(List.of(flag, given)));
  }

  /// {@return its words after the program's name, as a program takes them}
  List<String> words(Deletion deletion, Undo undo) {
    List<String> words =
        new ArrayList<>(List.of("put-back", repository + "@rev:" + undo.revision()));
    words.addAll(
        switch (undo.target()) {
          case Undo.Target.Namespace(String name) when isPlain(deletion.key()) ->
              List.of("--namespace", name);
          case Undo.Target.Named(ObjectKey object) when isPlain(deletion.key()) ->
              object.namespace().isEmpty()
                  ? List.of(object.told())
                  : List.of(object.told(), "--namespace", object.namespace());
          case Undo.Target.Namespace _, Undo.Target.Named _ -> selecting(deletion.cover());
          case Undo.Target.Keys(Cover cover) -> selecting(cover);
        });
    if (undo.writes() == Undo.Writes.OVERWRITING) {
      words.add("--overwrite");
    }
    words.addAll(inherited);
    words.add("--confirm");
    return words;
  }

  /// {@return it as a shell takes it}
  static String line(List<String> words) {
    StringBuilder line = new StringBuilder("fireweed");
    for (String word : words) {
      // A shell would take brackets for a pattern.
      boolean isPattern = word.indexOf('[') >= 0 && word.indexOf('\'') < 0;
      line.append(' ').append(isPattern ? "'" + word + "'" : ShellWord.of(word));
    }
    return line.toString();
  }

  private static List<String> selecting(Cover cover) {
    boolean isText = cover.parts().stream().allMatch(part -> isPlain(part.bytes()));
    List<String> words = new ArrayList<>();
    for (Cover.Part part : cover.parts()) {
      words.add(part.extent() == Cover.Extent.KEY ? "--key" : "--prefix");
      words.add(isText ? part.bytes().toUtf8() : part.bytes().toHex());
    }
    if (!isText) {
      words.add("--hex");
    }
    return words;
  }

  /// {@return whether a key gets through any terminal and locale as it is}
  private static boolean isPlain(Bytes key) {
    for (int i = 0; i < key.length(); i++) {
      if (key.at(i) < ' ' || key.at(i) > '~' || key.at(i) == '\\') {
        return false;
      }
    }
    return true;
  }
}
