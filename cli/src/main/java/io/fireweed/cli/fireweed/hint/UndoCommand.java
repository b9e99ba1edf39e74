package io.fireweed.cli.fireweed.hint;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.ClusterFlags;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.undo.changes.CommandWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a printed `fireweed put-back` takes over from the call that prints it.
public final class UndoCommand {
  private static final String CERT_KEY = ClusterFlags.BESIDE_KEYS.keyFlag();
  private static final String KEY = ClusterFlags.USUAL.keyFlag();

  private UndoCommand() {}

  public static CommandWords of(Invocation call) {
    if (call.isGiven("cert") != (call.isGiven(KEY) || call.isGiven(CERT_KEY))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--cert and its key file must be given together\nhint: to select keys of etcd, use --prefix");
    }
    if (call.text("user").contains(":")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--user must not include the password, because it would be printed\nhint: put it into ETCDCTL_PASSWORD");
    }
    CallContext facts = new CallContext(call);
    // A location that may hold a secret is not told. The configuration has it, or else the
    // operator.
    boolean isConfigured = call.arguments().isEmpty();
    Optional<String> told =
        facts.findRepository().filter(place -> isConfigured || call.arguments().contains(place));
    List<String> opening = new ArrayList<>();
    inherit(
        opening,
        "-c",
        facts
            .findConfiguration()
            .or(() -> Optional.of(call.text(Configuration.FLAG)).filter(_ -> isConfigured)));
    if (call.isOn(Configuration.SECOND)) {
      opening.add("--" + Configuration.SECOND);
    }
    for (String file : facts.identities()) {
      opening.addAll(List.of("--" + RepositoryFlags.IDENTITY, file));
    }
    if (facts.hasPipedIdentity()) {
      opening.addAll(List.of("--" + RepositoryFlags.IDENTITY, CommandWords.KIT));
    }
    for (String flag : List.of(RepositoryFlags.CLUSTER, "history")) {
      inherit(opening, "--" + flag, facts.findGiven(flag));
    }
    List<String> reaching = new ArrayList<>();
    for (String flag : List.of("endpoints", "cacert", "cert")) {
      inherit(reaching, "--" + flag, facts.findGiven(flag));
    }
    inherit(reaching, "--" + CERT_KEY, facts.findGiven(CERT_KEY).or(() -> facts.findGiven(KEY)));
    inherit(reaching, "--user", facts.findGiven("user"));
    return new CommandWords(told.orElse(isConfigured ? "" : NextCommand.REPO), opening, reaching);
  }

  /// {@return the flags that a call takes only to hand them on}
  public static List<Flag> flags() {
    return Stream.concat(
            ClusterFlags.BESIDE_KEYS.flags().stream(),
            Stream.of(
                Flag.string(KEY, "", "the same `file` as --" + CERT_KEY + ", as save calls it")))
        .toList();
  }

  private static void inherit(List<String> words, String flag, Optional<String> value) {
    value.ifPresent(given -> words.addAll(List.of(flag, given)));
  }
}
