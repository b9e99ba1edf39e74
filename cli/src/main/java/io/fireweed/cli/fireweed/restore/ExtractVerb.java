package io.fireweed.cli.fireweed.restore;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.BackFlags;
import io.fireweed.cli.fireweed.flags.BumpFlag;
import io.fireweed.cli.fireweed.flags.ObjectFlags;
import io.fireweed.cli.fireweed.flags.PastFlags;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.PointQuality;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.salvage.SalvageVerb;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.text.Printable;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.point.BackOptions;
import io.fireweed.restore.point.KnownRevision;
import io.fireweed.restore.point.LaterWrites;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.snapshot.KeySelection;
import io.fireweed.undo.extract.ExtractReport;
import io.fireweed.undo.extract.Extraction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// `fireweed extract POINT --output FILE`.
public record ExtractVerb(Disk disk) implements Action {
  private static final String PREFIX = "prefix";
  private static final String DETAILS =
      """
      Writes a point as a plain snapshot with its SHA-256, which etcdutl and the restore commands of
      k3s, RKE2, Talos and OpenShift take. POINT is a snapshot, a db file, the data directory of a
      stopped member, or FILE@rev:N. The snapshot has no alarms.

      --bump keeps revisions from running backwards for clients, as in fireweed restore: N adds N
      revisions; auto goes beyond all that REPO or the data directory knows. Older versions are
      left out and marked as compacted, so that watchers list again. A bump of all keys is recorded
      in REPO, so that the next one goes beyond it. With --bump none, the snapshot has the history,
      the locks and the HashKV of the point.

      For a point of k3s or RKE2 in a REPO, it says which of the saved tokens fits the snapshot.

      With --prefix or --namespace the snapshot has only the keys that fit both, without older
      versions, without users and roles, and with only the leases that they hang on. It stands at
      the revision of the point.

      JSON, stable: output, revision, start_revision, compact_revision (0 for none), keys,
      size, hash_kv, sha256, recorded; from a REPO also point, and for k3s and RKE2 token.

      Exit codes: 0 written; 2 wrong usage; 3 the point is damaged, or was written although it lacks
      something; 4 FILE exists, the revision is compacted or still to come, the log of a directory
      holds more than its db, --users or --drop-stale-locks is needed, or --bump auto has only a
      snapshot; 5 no such point, or no such key.
      """;

  public static Command command() {
    return new Command(
        "extract",
        "POINT --output FILE",
        "Exports a plain snapshot for another tool to restore",
        DETAILS + "\n" + PointFlags.DETAILS,
        PointFlags.flags(
            Flag.string("output", "", "the new snapshot `file`").orShort("o").required(),
            Flag.repeated(PREFIX, "only keys with this `prefix`; may be repeated"),
            ObjectFlags.namespaceFlag(),
            ObjectFlags.etcdPrefixFlag(),
            PastFlags.hexFlag(),
            BumpFlag.flag(),
            BackFlags.locksFlag(),
            BackFlags.usersFlag()),
        new Command.Body.Leaf(ArgumentCount.exactly(1), PointFlags.unpacking(ExtractVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    KeySelection keys = keys(call);

    Path output = call.pathFlag("output");
    SalvageVerb.requireNew(disk, output);
    PointName point = PointFlags.name(disk, call, 0);
    boolean isOfRepository = point instanceof PointName.InRepository;
    Optional<Bump> bump = BumpFlag.of(call, isOfRepository ? BumpFlag.AUTO : BumpFlag.FOR_A_FILE);
    BackOptions options = BackFlags.options(call, bump);
    if (!isOfRepository) {
      BackFlags.refuseNewestUsers(call);
    }
    Optional<LaterWrites.Search> search =
        point instanceof PointName.InRepository saved && keys.isAll()
            ? LaterSources.findSearch(
                call, saved, RepositoryFlags.findSettings(call, saved.location()))
            : Optional.empty();
    ExtractReport report =
        new Extraction(
                point,
                keys,
                bump,
                isOfRepository ? KnownRevision.NONE : LaterSources.knownRevision(call, disk),
                options,
                output)
            .run(PointFlags.opener(disk, call), search);
    new ExtractPrinter(call.terminal(), format).print(report);
    return PointQuality.exitCodeOfFolder(
        report.taken(), PointQuality.exitCode(report.built(), ExitCode.DONE));
  }

  /// An empty variable in a script must not select all keys, and the users with them.
  private static KeySelection keys(Invocation call) {
    List<String> prefixes = call.all(PREFIX);
    if (prefixes.contains("")) {
      throw usage("--prefix", "the beginning of a key", "");
    }
    return new KeySelection(
        prefixes.stream().map(word -> prefix(call, word)).toList(), ObjectFlags.filter(call));
  }

  private static Bytes prefix(Invocation call, String word) {
    try {
      return call.isOn("hex") ? Bytes.fromHex(word) : Bytes.of(RawWords.bytes(word));
    } catch (IllegalArgumentException notHex) {
      throw usage("with --hex, --prefix", "pairs of hexadecimal digits", word);
    }
  }

  private static CommandFailure usage(String flag, String expected, String found) {
    String shown = found.isEmpty() ? "an empty text" : Printable.text(Bytes.ofUtf8(found));
    return new CommandFailure(ExitCode.USAGE, flag + " must be " + expected + ", not " + shown);
  }
}
