package io.fireweed.cli.fireweed.putback;

import io.fireweed.archive.point.choose.PointRequest.ExpiredTime;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.ClusterFlags;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.KeySources;
import io.fireweed.cli.fireweed.flags.ObjectFlags;
import io.fireweed.cli.fireweed.flags.PastFlags;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RawValues;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.TemporaryFolders;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.undo.putback.Liberty;
import io.fireweed.undo.putback.Pace;
import io.fireweed.undo.putback.PutBack;
import io.fireweed.undo.putback.Refusals;
import io.fireweed.undo.putback.Selection;
import io.fireweed.undo.putback.Tally;
import io.fireweed.undo.putback.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `fireweed put-back POINT …` and `fireweed put-back --plan FILE`.
public final class PutBackVerb implements Action {
  private static final String PREFIX = "prefix";
  private static final String KEY = "key";
  private static final String PLAN = "plan";
  private static final String OUTPUT = "output";
  private static final String UNDO_FILE = "undo-file";
  private static final String CONFIRM = "confirm";
  private static final String FORCE = "force";
  private static final Map<String, Liberty> LIBERTIES =
      Map.of(
          "overwrite",
          Liberty.OVERWRITE,
          "delete-newer",
          Liberty.DELETE_NEWER,
          TargetCluster.OTHER_CLUSTER,
          Liberty.OTHER_CLUSTER);
  private static final String DETAILS =
      """
      Writes keys of a point back into the living cluster, and leaves all others alone. Without
      --confirm it only shows what it would do. By default it only creates what is missing. A key
      that has changed since the preview is never overwritten. Keys whose lease has ended are left
      out unless --without-lease names that lease. A key that another living lease holds needs --force.
      The whole is not atomic; if it is interrupted, call it again. Before its first write it saves
      a plan that takes its work back, and prints the command for that. Saved plans are encrypted to
      the keys of --identity, or to encryption.identity-file; without a key they are in the clear.

      Objects of Kubernetes keep their UIDs. They bring their dependants, and their missing owners
      and CRD. Events, PersistentVolumes, VolumeAttachments and what the API server allocates are left
      out. So are pods whose containers are gone, if a controller starts new ones.

      The cluster is that of --endpoints, else of the configuration. ETCDCTL_ENDPOINTS, _CACERT,
      _CERT, _KEY, _USER and _PASSWORD are read as etcdctl reads them.

      POINT is a snapshot, a db file or a data directory; FILE@rev:N names a moment in it.
      """
          + PointFlags.DETAILS
          + """

          JSON, stable: one object for each key that is not already as wanted (verdict, key,
          key_base64, reason, fields), and one for each step (preview, writing, result).

          Exit codes: 0 done, or shown; 3 the point or plan is damaged or incomplete, or keys were
          gone again when they were read back; 4 another cluster, a risk of harm, keys that changed
          meanwhile, a named key that cannot come back, or all missing keys were left out; 5 the
          point has expired or has no such keys; 6 the cluster did not answer.
          """;

  private final Disk disk;

  private PutBackVerb(Disk disk) {
    this.disk = disk;
  }

  public static Command command() {
    List<Flag> own =
        List.of(
            Flag.repeated(PREFIX, "the keys with this `prefix`; may be repeated"),
            Flag.repeated(KEY, "this `key`; may be repeated"),
            ObjectFlags.namespaceFlag(),
            ObjectFlags.etcdPrefixFlag(),
            PastFlags.hexFlag(),
            Flag.onOff(CONFIRM, "write the keys, instead of only showing them"),
            Flag.onOff("overwrite", "also replace keys that have another value now"),
            RawValues.flag(),
            Flag.onOff(
                "delete-newer", "also delete the selected keys that the point does not have"),
            TargetCluster.withoutLeaseFlag(),
            TargetCluster.otherClusterFlag(),
            Flag.onOff(
                FORCE, "write even if the preview warns of harm, or from an incomplete point"),
            Flag.string(OUTPUT, "", "save the preview as a plan in this new `file`"),
            Flag.string(PLAN, "", "take the keys from this plan or undo `file`, not from a POINT"),
            Flag.string(
                UNDO_FILE,
                "",
                "the new `file` for the plan that reverses this command (default put-back-REVISION.undo)"),
            TargetCluster.rateFlag(),
            Flag.span(
                "settle", "2s", "the `time` that Kubernetes' controllers get between stages"));
    return new Command(
        "put-back",
        "POINT [KIND/NAME]",
        "Writes deleted keys or objects back into the running cluster",
        DETAILS,
        PointFlags.flags(
            Stream.concat(own.stream(), ClusterFlags.BESIDE_KEYS.flags().stream())
                .toArray(Flag[]::new)),
        new Command.Body.Leaf(
            new ArgumentCount.Between(0, 2), PointFlags.unpacking(PutBackVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    Optional<Selection> selection = selection(call);
    LongPredicate isDispensable = TargetCluster.dispensableLeases(call);
    for (String flag : List.of(OUTPUT, UNDO_FILE)) {
      if (call.isGiven(flag) && disk.exists(call.pathFlag(flag))) {
        throw new RefusedException(
            call.pathFlag(flag) + " exists already; nothing was written",
            "name a new file with --" + flag);
      }
    }
    TargetCluster cluster = TargetCluster.of(call, location(call));
    PlanKeys planKeys = PlanKeys.of(call, cluster, location(call));
    try (EtcdClient client = EtcdClient.open(cluster.options());
        KeySources keys = KeySources.ofPoint(call, cluster.options(), cluster.settings());
        Scratch scratch = PointFlags.folders(call).newScratch();
        PutBackPrinter printer = new PutBackPrinter(call)) {
      PutBack putBack = new PutBack(client, keys.evidence(), scratch, printer, call.now());
      if (selection.isEmpty()) {
        PutBack.Preview planned =
            putBack.preview(planKeys.at(call.pathFlag(PLAN)), liberties(call));
        cluster.requireNotReplaced(planned, Optional.empty(), Optional.empty());
        printer.preview(planned);
        return finish(call, putBack, planned, planKeys, printer);
      }
      // A cluster that does not answer is told before the point is downloaded.
      long _ = putBack.revision();
      Excerpt needed = putBack.excerptFor(selection.get(), liberties(call));
      PutBack.Preview preview;
      ExpiredTime expired = call.isOn(FORCE) ? ExpiredTime.EARLIER_POINT : ExpiredTime.NOT_FOUND;
      try (OpenPoint point = PastFlags.openAsSaved(disk, call, needed, expired)) {
        preview = putBack.preview(point, selection.get(), liberties(call), isDispensable);
        Optional<String> repository =
            point.built().isEmpty()
                ? Optional.empty()
                : PointFlags.findInRepository(call, 0).orElseThrow().location();
        cluster.requireNotReplaced(preview, repository, point.built());
        printer.preview(preview);
        if (!point.isComplete() && !call.isOn(FORCE)) {
          throw Refusals.incomplete(point);
        }
        printer.pointToUndo(point);
      }
      return finish(call, putBack, preview, planKeys, printer);
    }
  }

  private static ExitCode finish(
      Invocation call,
      PutBack putBack,
      PutBack.Preview preview,
      PlanKeys keys,
      PutBackPrinter printer)
      throws IOException {
    Refusals refusals = new Refusals(preview);
    Refusals.requireNoObstacle(preview.hazards());
    if (call.isOn(CONFIRM) && !call.isOn(FORCE)) {
      Refusals.requireNoHarm(preview.hazards());
    }
    if (call.isGiven(OUTPUT)) {
      putBack.savePlan(preview, keys.at(call.pathFlag(OUTPUT)));
    }
    if (preview.tally().misses() > 0) {
      printer.advise(
          "keys that have changed since are left alone; to replace those values from an undo file, add --overwrite");
    }
    ExitCode done = refusals.leavesSomethingUndone() ? ExitCode.REFUSED : ExitCode.DONE;
    if (preview.tally().writes() == 0) {
      refusals.requireNotAllLeftOut(preview.tally());
      printer.advise("nothing to write");
      return done;
    }
    if (!call.isOn(CONFIRM)) {
      printer.advise(
          call.isGiven(OUTPUT)
              ? "nothing was changed; to run this plan: "
                  + planCommand(call, call.pathFlag(OUTPUT), keys)
              : "nothing was changed; to write, add --confirm");
      return ExitCode.DONE;
    }
    long revision = putBack.revision();
    Path undo = call.isGiven(UNDO_FILE) ? call.pathFlag(UNDO_FILE) : usualUndoFile(revision);
    putBack.saveUndo(preview, keys.at(undo));
    printer.beginning(revision, undo, planCommand(call, undo, keys));
    Tally result = putBack.run(preview, new Pace(call.number("rate"), call.duration("settle")));
    printer.result(result);
    if (result.misses() == 0) {
      refusals.requireNotAllLeftOut(result);
      return done;
    }
    printer.advise(
        Code.PUT_BACK_INCOMPLETE.tag(
            "some keys are not back; run put-back with the point again to write what is missing"));
    return result.count(Verdict.GONE_AGAIN) > 0 ? ExitCode.DAMAGED : ExitCode.REFUSED;
  }

  /// In the working directory if that can be written to.
  private static Path usualUndoFile(long revision) {
    Path folder = Files.isWritable(Path.of("")) ? Path.of("") : TemporaryFolders.withRoom(0);
    return Stream.iterate(1, count -> count + 1)
        .map(count ->
            folder.resolve("put-back-" + revision + (count == 1 ? "" : "-" + count) + ".undo"))
        .filter(file -> !Files.exists(file, LinkOption.NOFOLLOW_LINKS))
        .findFirst()
        .orElseThrow();
  }

  private static String planCommand(Invocation call, Path file, PlanKeys keys) throws IOException {
    StringBuilder command =
        new StringBuilder("fireweed put-back --plan " + ShellWord.of(file.toAbsolutePath()));
    if (call.isGiven(Configuration.FLAG)
        || ClusterFlags.BESIDE_KEYS.isConfigured(call, location(call))) {
      command.append(" -c ").append(ShellWord.of(call.text(Configuration.FLAG)));
    }
    Stream.concat(
            Stream.of(RepositoryFlags.CLUSTER),
            ClusterFlags.BESIDE_KEYS.flags().stream().map(Flag::name))
        .filter(call::isGiven)
        .forEach(flag ->
            command.append(" --").append(flag).append(' ').append(ShellWord.of(call.text(flag))));
    return command
        + keys.flags()
        + (liberties(call).contains(Liberty.OTHER_CLUSTER) ? " --other-cluster" : "")
        + " --confirm";
  }

  /// {@return the repository or file of the point; empty for a plan}
  private static String location(Invocation call) {
    return call.arguments().isEmpty()
        ? ""
        : call.arguments().getFirst().replaceFirst("@[^@]*$", "");
  }

  private static Set<Liberty> liberties(Invocation call) {
    return LIBERTIES.entrySet().stream()
        .filter(entry -> call.isOn(entry.getKey()))
        .map(Map.Entry::getValue)
        .collect(Collectors.toSet());
  }

  /// {@return nothing where a plan says what is meant}
  private static Optional<Selection> selection(Invocation call) {
    ObjectFilter namespace = ObjectFlags.filter(call);
    boolean isSelected =
        call.isGiven(PREFIX)
            || call.isGiven(KEY)
            || !namespace.namespaces().isEmpty()
            || call.arguments().size() > 1;
    if (call.isGiven(PLAN)) {
      if (isSelected
          || call.isGiven(TargetCluster.WITHOUT_LEASE)
          || !namespace.isAll()
          || !call.arguments().isEmpty()
          || !Set.of(Liberty.OVERWRITE, Liberty.OTHER_CLUSTER).containsAll(liberties(call))) {
        throw usage(
            "--plan cannot be combined with a POINT, a selection, --without-lease or --delete-newer\nhint: leave them out; the plan says what to write");
      }
      return Optional.empty();
    }
    if (call.arguments().isEmpty() || !isSelected) {
      throw usage(
          call.arguments().isEmpty()
              ? "put-back requires a POINT or --plan"
              : "nothing is selected\nhint: add --prefix, --key, --namespace or KIND/NAME");
    }
    if ((call.isGiven(PREFIX) || call.isGiven(KEY))
        && (!namespace.isAll() || call.arguments().size() > 1)) {
      throw usage(
          "--prefix and --key cannot be combined with --namespace, --etcd-prefix or KIND/NAME\nhint: for one resource of a namespace: --prefix /registry/secrets/shop/");
    }
    List<Bytes> prefixes =
        call.all(PREFIX).stream().map(word -> PastFlags.key(call, word)).toList();
    List<Bytes> keys = call.all(KEY).stream().map(word -> PastFlags.key(call, word)).toList();
    if (keys.contains(Bytes.EMPTY)) {
      throw usage("--key cannot be empty");
    }
    // An empty variable in a script must not roll the whole cluster back.
    if (prefixes.contains(Bytes.EMPTY)
        && (call.isOn("overwrite") || call.isOn("delete-newer"))
        && !call.isOn(FORCE)) {
      throw usage(
          "an empty --prefix with --overwrite or --delete-newer would roll back every key\nhint: if all keys are meant, add --force");
    }
    Optional<ObjectFilter> objects = Optional.of(namespace).filter(filter -> !filter.isAll());
    if (call.arguments().size() > 1) {
      String word = call.arguments().get(1);
      objects = namespace.findNamed(word);
      if (objects.isEmpty()) {
        throw usage(
            Printable.text(Bytes.ofUtf8(word))
                + " is not of the form KIND/NAME, such as deployment/web\nhint: name keys with --key or --prefix");
      }
    }
    return Optional.of(new Selection(prefixes, keys, objects));
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}
