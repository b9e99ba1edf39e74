package io.fireweed.cli.fireweed.repository;

import io.fireweed.agent.request.AgentCalls;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.restore.point.BackupLag;
import io.fireweed.restore.point.Pinning;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// `fireweed pin REPO@POINT --name NAME [--for D]`, and `fireweed pin REPO --remove NAME`.
public final class PinVerb {
  private static final String NAME = "name";
  private static final String FOR = "for";
  private static final String REMOVE = "remove";

  private static final String DETAILS =
      """
      Keeps a point from retention, until it is removed or for as long as --for says. REPO@pin:NAME
      then names it, and fireweed points lists it. It needs no identity. With -c FILE, REPO may be
      left out. An agent pins by itself the moment before a burst of deletes.

      Exit codes: 0 pinned, or removed; 3 the backups have stopped before the point; 4 the name is
      taken, or the point is in doubt; 5 no such point or pin.
      """;

  private PinVerb() {}

  public static Command command() {
    return new Command(
        "pin",
        "REPO@POINT --name NAME",
        "Names a restore point and protects it from deletion",
        DETAILS,
        PointFlags.flags(
            Flag.string(NAME, "", "its `name`, of letters, digits, '.', '_' and '-'"),
            Flag.span(FOR, "0s", "remove the pin after this time (default never)"),
            Flag.string(REMOVE, "", "remove the pin of this `name`")),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 1), PinVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    if (call.isGiven(NAME) == call.isGiven(REMOVE)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give either --name or --remove" + (call.isGiven(NAME) ? ", not both" : ""));
    }
    if (call.isGiven(FOR)
        && (call.isGiven(REMOVE)
            || !call.duration(FOR).isPositive()
            || call.duration(FOR).toDays() > 36_500)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          call.isGiven(REMOVE)
              ? "--for cannot be combined with --remove"
              : "--for must be above 0 and at most 100 years, such as 30d, not " + call.text(FOR));
    }
    call.terminal().out().println(call.isGiven(REMOVE) ? remove(call, format) : pin(call, format));
    return ExitCode.DONE;
  }

  private static String name(Invocation call, String flag) {
    String name = call.text(flag).strip().toLowerCase(Locale.ROOT);
    if (!name.matches(Moment.PIN_NAMES)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--"
              + flag
              + " must be up to 63 letters, digits, '.', '_' or single '-', not '"
              + StoredText.shown(call.text(flag))
              + "'");
    }
    return name;
  }

  private static String remove(Invocation call, WriteOut format) throws IOException {
    String name = name(call, REMOVE);
    try (OpenRepository access = RepositoryFlags.open(call)) {
      String cluster = access.recentCatalogOfOne().clusters().getFirst();
      Pins pins = new Pins(access.repository());
      if (!pins.remove(cluster, name)) {
        Pin _ = pins.require(cluster, name);
      }
      return format == WriteOut.JSON
          ? new Json()
              .beginObject()
              .name("name")
              .value(name)
              .name("removed")
              .value(true)
              .end()
              .toString()
          : "removed the pin " + name;
    }
  }

  private static String pin(Invocation call, WriteOut format) throws IOException {
    String name = name(call, NAME);
    PointName.InRepository point =
        (call.arguments().isEmpty()
                ? Optional.<PointName.InRepository>empty()
                : PointFlags.findInRepository(call, 0))
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.USAGE, "a pin requires a point of a repository, such as REPO@latest"));
    try (OpenRepository access = RepositoryFlags.open(call, point.location(), Persistence.NONE)) {
      if (point.moment() instanceof Moment.Latest) {
        hurry(call, access);
      }
      requireSaved(call, access, point.moment());
      Pin pin =
          new Pinning(
                  access, PointFlags.folders(call), call.terminal().err()::println, call.clock())
              .pin(
                  new Pinning.Wish(
                      point.moment(),
                      Optional.of(call.text("history")).filter(id -> !id.isEmpty()),
                      name,
                      Pin.Maker.OPERATOR,
                      call.now(),
                      Optional.of(call.duration(FOR)).filter(_ -> call.isGiven(FOR)),
                      Optional.empty()));
      return format == WriteOut.JSON
          ? PointsPrinter.describe(new Json(), pin).toString()
          : "pinned " + PointsPrinter.told(pin, call.now());
    }
  }

  /// A pin of the present must not keep an older state under its name.
  private static void requireSaved(Invocation call, OpenRepository access, Moment moment)
      throws IOException {
    try (BackupLag lag = PointFlags.opener(new LocalDisk(), call).lagOf(access, moment)) {
      Catalog _ = lag.list();
      Optional<Finding> found = lag.find();
      if (found.isPresent()) {
        throw new CorruptException(
            found.get().code(),
            "nothing was pinned, because " + found.get().message(),
            found.get().hint());
      }
    }
  }

  /// The agent of this machine need not be waited for.
  private static void hurry(Invocation call, OpenRepository access) throws IOException {
    String location = access.repository().store().location();
    Optional<Settings> settings =
        call.isGiven(Configuration.FLAG)
            ? Optional.of(Configuration.read(call))
            : RepositoryFlags.usualSettings(call, location);
    for (Settings.Cluster cluster : settings.map(Settings::clusters).orElse(List.of())) {
      if (access.cluster().filter(cluster.name()::equalsIgnoreCase).isPresent()) {
        new AgentCalls(
                new MachineBackup(
                    settings.orElseThrow(),
                    cluster,
                    ThisMachine.id(ThisMachine.findConfiguredId(settings.orElseThrow()), _ -> {}),
                    Map.of(),
                    _ -> {}),
                location)
            .hurry(access.repository());
      }
    }
  }
}
