package io.fireweed.cli.fireweed.salvage;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.EntryRange;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.text.RawWords;
import io.fireweed.host.Progress;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.Salvage;
import io.fireweed.restore.salvage.SalvagePlan;
import io.fireweed.restore.salvage.SalvageReport;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.storage.auth.BcryptHasher;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `fireweed salvage DIR... --output FILE`.
public final class SalvageVerb implements Action {
  public static final int MAX_DIRECTORIES = 64;

  private static final String VERSION = "etcd-version";

  private static final String DETAILS =
      """
      Reads the data directories of one cluster's stopped members, and writes their data as one
      snapshot, from which you can restore the cluster. Give every directory that you have, including
      damaged ones. They are not changed.

      If a majority of the members have an intact WAL, the snapshot has every acknowledged write.
      Otherwise the output says which writes are lost, and which may be.

      In two cases the command writes nothing until you decide:

        - It cannot tell whether the last writes were acknowledged. Add --uncommitted keep or
          --uncommitted drop. Keeping them is usually right.
        - The directories are of different clusters, for example from before and after a restore. The
          output has a command for each cluster.

      If every db is lost, give an older snapshot with --from. A WAL must then hold all entries since
      that snapshot. If the cluster was once restored, you can give the snapshot of that restore.

      Exit codes: 0 no acknowledged write is missing; 3 the snapshot may lack writes, or none could be
      made; 4 a member is running on a directory, or you have to decide; 5 not a data directory.
      """;

  private final Disk disk;

  private SalvageVerb(Disk disk) {
    this.disk = disk;
  }

  public static Command command() {
    return new Command(
        "salvage",
        "DIR... --output FILE",
        "Makes a snapshot from the data directories of dead members",
        DETAILS,
        List.of(
            Flag.string("output", "", "the snapshot to write; must not exist")
                .orShort("o")
                .required(),
            Flag.string("from", "", "an older `snapshot` to start from"),
            uncommittedFlag(),
            Flag.string(VERSION, "", "the `version` that the members ran, such as 3.5.21"),
            walDirFlag(),
            DryRunFlag.flag()),
        new Command.Body.Leaf(
            new ArgumentCount.Between(1, MAX_DIRECTORIES), PointFlags.unpacking(SalvageVerb::new)));
  }

  public static Flag uncommittedFlag() {
    return Flag.string(
        "uncommitted",
        "ask",
        "what to do with writes that may not have been acknowledged: `ask|keep|drop`");
  }

  public static Flag walDirFlag() {
    return Flag.strings("wal-dir", "", "WAL directories that are elsewhere, one per DIR in order");
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    UncommittedTail tail = tail(call.text("uncommitted"));
    Optional<Path> from =
        call.isGiven("from") ? Optional.of(call.pathFlag("from")) : Optional.empty();
    SalvagePrinter printer = new SalvagePrinter(call.terminal().out(), format);
    List<MemberDir> places = places(call, call.arguments().size());
    for (MemberDir place : places) {
      requireDataDirectory(place);
    }
    Inquest inquest;
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      inquest = salvage(call, progress).inquest(places, from);
    }
    SalvagePlan plan = decide(call, inquest, tail);
    if (DryRunFlag.isOn(call)) {
      SalvagePlan foreseen = salvage(call, Progress.NONE).foresee(inquest, plan);
      printer.print(inquest, foreseen);
      return foreseen.losses().isEmpty() ? ExitCode.DONE : ExitCode.DAMAGED;
    }
    requireNew(disk, call.pathFlag("output"));
    SalvageReport report;
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      report = salvage(call, progress).carryOut(inquest, plan, call.pathFlag("output"));
    }
    printer.print(inquest, report, RestoreCommand.after(disk, report));
    return report.isProven() ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  /// A log can be salvaged without its data directory, so a mistyped name would leave the db out.
  private void requireDataDirectory(MemberDir place) throws IOException {
    if (place.hasOnlyItsLog(disk)) {
      throw new NotFoundException(
          "the data directory " + place.dataDir() + " does not exist",
          "check its name. If only the log has survived, give an empty directory in its place");
    }
  }

  public static void requireNew(Disk disk, Path output) throws IOException {
    if (disk.exists(output)) {
      throw new RefusedException(
          output + " already exists", "give another name to --output; nothing is ever replaced");
    }
    Path directory = output.toAbsolutePath().getParent();
    if (directory != null && disk.kind(directory) != FileKind.DIRECTORY) {
      throw new NotFoundException(
          directory + ": the directory for --output does not exist", "mkdir -p " + directory);
    }
  }

  /// Before the operator is asked to decide, the evidence is shown, and what the choice is about.
  private SalvagePlan decide(Invocation call, Inquest inquest, UncommittedTail tail)
      throws IOException {
    WriteOut format = WriteOut.of(call);
    PrintStream err = call.terminal().err();
    SalvagePlan.Evidence evidence;
    try {
      evidence = inquest.evidence();
    } catch (RefusedException asked) {
      new SalvagePrinter(err, format).print(inquest);
      if (format == WriteOut.TABLE && inquest.groups().size() > 1) {
        new HistoryChoice(salvage(call, Progress.NONE), call).print(inquest, err);
      }
      throw asked;
    }
    try {
      return SalvagePlan.decide(evidence, tail);
    } catch (CorruptException | NotFoundException noBase) {
      inquest.requireKnownEncoding();
      throw noBase;
    } catch (RefusedException asked) {
      SalvagePlan dropped = SalvagePlan.decide(evidence, UncommittedTail.DROP);
      SalvagePlan kept = SalvagePlan.decide(evidence, UncommittedTail.KEEP);
      SalvagePrinter printer = new SalvagePrinter(err, format);
      printer.print(inquest);
      printer.print(
          new EntryRange(dropped.limit() + 1, kept.limit()),
          inquest.between(dropped, kept),
          LastWritten.of(inquest.survivors()));
      throw asked;
    }
  }

  private Salvage salvage(Invocation call, Progress progress) {
    return new Salvage(
        disk,
        new BcryptHasher(new SecureRandom(), BcryptHasher.DEFAULT_COST),
        progress,
        call.findText(VERSION).map(SalvageVerb::version));
  }

  private static EtcdVersion version(String text) {
    return EtcdVersion.find(text.strip().replaceFirst("^[vV]", ""))
        .orElseThrow(() ->
            new CommandFailure(
                ExitCode.USAGE, "--" + VERSION + " must be a version such as 3.5.21, not " + text));
  }

  public static UncommittedTail tail(String word) {
    return switch (word) {
      case "ask" -> UncommittedTail.ASK;
      case "keep" -> UncommittedTail.KEEP;
      case "drop" -> UncommittedTail.DROP;
      default ->
          throw new CommandFailure(
              ExitCode.USAGE, "--uncommitted must be ask, keep or drop, not " + word);
    };
  }

  /// {@return the directories that the first `count` arguments name, each once}
  public static List<MemberDir> places(Invocation call, int count) {
    List<String> logs = call.list("wal-dir");

    if (!logs.isEmpty() && logs.size() != count) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--wal-dir must name one directory for each DIR, but names %s for %s"
              .formatted(logs.size(), count));
    }
    Map<MemberDir, MemberDir> places = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      MemberDir place =
          logs.isEmpty()
              ? MemberDir.of(call.pathArgument(i))
              : MemberDir.of(call.pathArgument(i), RawWords.path(logs.get(i)));
      places.putIfAbsent(MemberDir.of(real(place.dataDir()), real(place.walDir())), place);
    }
    return List.copyOf(places.values());
  }

  /// One directory has many names: by links, relative, given twice.
  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException absent) {
      return path.toAbsolutePath().normalize();
    }
  }
}
