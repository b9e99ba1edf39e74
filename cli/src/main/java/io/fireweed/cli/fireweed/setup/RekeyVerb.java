package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.Json;
import io.fireweed.restore.repository.KitText;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.setup.kit.RecoveryKit;
import io.fireweed.setup.rekey.KeyRetirement;
import io.fireweed.store.Locations;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed rekey [REPO]`: with `--output` it makes the new recovery kit, and without it switches
/// this machine.
public final class RekeyVerb {
  private static final String OUTPUT = "output";
  private static final String RECIPIENT = "recipient";
  private static final String FORCE = "force";

  private static final String DETAILS =
      """
      Run it once with --identity and --output, on any machine. That writes a new recovery kit, which
      opens the old backups too, and records in the repository that the old key is retired. Then run
      the line that it prints on each machine that backs up. A machine that keeps a kit for drills
      needs the new kit instead: fireweed rekey --identity KIT.
      The new kit takes only the old kit's secrets. It names any further key that old backups need.
      A recipient cannot stay if its secret key is in the old kit, or in a file that was backed up.
      Until all machines have switched, there is an alarm. Old backups are not encrypted again;
      fireweed status says until when they stay.
      JSON, stable: with --output: output, recipients[], next, opens_old, opens_new, exposed[],
      further_keys[]; else configuration, changed.
      Exit codes: 0 done; 4 the keys do not fit, or are retired; 5 no backups in REPO.
      """;

  private RekeyVerb() {}

  public static Command command() {
    return new Command(
        "rekey",
        "[REPO]",
        "Retires the key of a recovery kit, and switches to a new one",
        DETAILS,
        List.of(
            Flag.string(OUTPUT, "", "the `file` for the new recovery kit").orShort("o"),
            Flag.strings(
                RECIPIENT,
                "",
                "the new public `key`; with --output, your own in place of a new pair; may be repeated"),
            Flag.onOff(
                FORCE, "with --output: go on although a newer kit exists, because that is lost"),
            RepositoryFlags.identityFlag(),
            Configuration.flag()),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 1), RekeyVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    if (call.arguments().contains("")
        || (call.isGiven(OUTPUT) && call.text(OUTPUT).isEmpty())
        || (call.isGiven(RECIPIENT) && call.list(RECIPIENT).isEmpty())) {
      throw usage("REPO, --output and --recipient must not be empty");
    }
    if (call.isGiven(OUTPUT)) {
      retire(call, format);
    } else if (call.arguments().isEmpty()
        && call.isGiven(RECIPIENT) != call.isGiven(RepositoryFlags.IDENTITY)) {
      new MachineRekey(call, format).run(call.list(RECIPIENT));
    } else {
      throw usage(
          "give --identity and --output to make a new kit, or only --recipient or --identity to switch this machine");
    }
    return ExitCode.DONE;
  }

  private static void retire(Invocation call, WriteOut format) throws IOException {
    List<KitText> kits = Kits.read(call, Kits.names(call, call.terminal().environment()));
    if (kits.isEmpty()) {
      throw usage("--output requires the present recovery kit: --identity FILE");
    }
    KeyRetirement.Request request =
        new KeyRetirement.Request(
            kits, call.list(RECIPIENT), call.pathFlag(OUTPUT), call.isOn(FORCE));
    List<String> locations = locations(call, kits);
    try (OpenRepository first = open(call, locations.getFirst(), kits);
        OpenRepository second = locations.size() > 1 ? open(call, locations.get(1), kits) : null) {
      List<OpenRepository> all = second == null ? List.of(first) : List.of(first, second);
      print(
          call,
          format,
          new KeyRetirement(
                  request, all, warning -> call.terminal().err().println(warning.asWarning()))
              .run());
    }
  }

  /// {@return the repositories to which the machines back up} The configuration of a machine that
  /// keeps a protected copy names the copy, so it does not count.
  private static List<String> locations(Invocation call, List<KitText> kits) throws IOException {
    List<String> known =
        findConfiguration(call, kits)
            .filter(settings -> settings.agent().copy().isEmpty())
            .map(Settings::repositories)
            .orElseGet(() ->
                kits.reversed().stream()
                    .map(RecoveryKit::locationsIn)
                    .filter(named -> !named.isEmpty())
                    .findFirst()
                    .orElse(List.of()));
    if (call.arguments().isEmpty() && known.isEmpty()) {
      throw usage("REPO is required, because the kit does not name its repository");
    }
    Optional<String> named =
        call.arguments().stream()
            .filter(word -> known.stream().noneMatch(one -> Locations.isSame(one, word)))
            .findFirst();
    return named.isEmpty() ? known : Stream.concat(named.stream(), known.stream().skip(1)).toList();
  }

  /// The usual file counts only if it has the kit's link key, since it may be for another cluster.
  private static Optional<Settings> findConfiguration(Invocation call, List<KitText> kits)
      throws IOException {
    if (call.isGiven(Configuration.FLAG)) {
      return Optional.of(Configuration.read(call));
    }
    String id = RecoveryKit.keysIn(kits).parse("the recovery kit").id();
    return RepositoryFlags.findUsualSettings(call).filter(usual -> usual.keys().id().equals(id));
  }

  private static OpenRepository open(Invocation call, String location, List<KitText> kits)
      throws IOException {
    Optional<Settings> settings = RepositoryFlags.findSettings(call, Optional.of(location));
    // Only the kits' keys are used, because the new kit gets no others.
    return OpenRepository.of(
        location,
        Optional.empty(),
        settings.map(Settings::environment).orElse(call.terminal().environment()),
        kits,
        Optional.empty(),
        Persistence.NONE);
  }

  private static void print(Invocation call, WriteOut format, KeyRetirement.Result result) {
    String output = call.text(OUTPUT);
    String line =
        Advice.toRun("fireweed rekey --recipient " + String.join(",", result.recipients())).text();
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      out.println(
          new Json()
              .beginObject()
              .name(OUTPUT)
              .value(output)
              .name("recipients")
              .values(result.recipients())
              .name("next")
              .value(line)
              .name("opens_old")
              .value(result.opensOld())
              .name("opens_new")
              .value(result.opensNew())
              .name("exposed")
              .values(result.exposed())
              .name("further_keys")
              .values(result.furtherKeys())
              .end());
      return;
    }
    out.println(output + " " + reach(result));
    result.furtherKeys().forEach(key -> out.println("keep   for older backups: " + key));
    out.println("next   on each machine that backs up, with the public key only: " + line);
    out.println(
        Advice.of("next   on a machine that keeps the kit for drills or a copy, with the new kit: ")
            .runAnywhere("fireweed rekey --identity KIT")
            .text());
    out.println("also   the old kit gave access to: " + String.join(", ", result.exposed()));
    out.println(
        "       change those that you can; see docs/backup/change-the-key.md#finish-the-job");
  }

  private static String reach(KeyRetirement.Result result) {
    if (result.opensOld() && result.opensNew()) {
      return "opens old and new backups";
    }
    return (result.opensOld()
            ? "opens the old backups"
            : result.furtherKeys().isEmpty()
                ? "cannot open some old backups, so keep their secret key if you have it"
                : "needs further keys for some old backups")
        + (result.opensNew()
            ? "; it opens the new ones"
            : "; for the new ones, it needs your own secret key too");
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}
