package io.fireweed.cli.fireweed.putback;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.timeline.Period;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.ClusterFlags;
import io.fireweed.cli.fireweed.flags.KeySources;
import io.fireweed.cli.fireweed.flags.ObjectFlags;
import io.fireweed.cli.fireweed.flags.PastFlags;
import io.fireweed.cli.fireweed.flags.PeriodFlags;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.hint.UndoCommand;
import io.fireweed.cli.fireweed.history.ChangesVerb;
import io.fireweed.cli.fireweed.output.RawValues;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.kubernetes.revert.Side;
import io.fireweed.restore.history.History;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.undo.changes.ActWrites;
import io.fireweed.undo.changes.ChangeFilter;
import io.fireweed.undo.changes.CommandWords;
import io.fireweed.undo.changes.OpenTimeline;
import io.fireweed.undo.changes.UnsavedRows;
import io.fireweed.undo.kubectl.Kubectl;
import io.fireweed.undo.putback.Pace;
import io.fireweed.undo.putback.Refusals;
import io.fireweed.undo.revert.Action;
import io.fireweed.undo.revert.Counts;
import io.fireweed.undo.revert.LiveHistory;
import io.fireweed.undo.revert.Preview;
import io.fireweed.undo.revert.Revert;
import io.fireweed.undo.revert.Rules;
import io.fireweed.undo.revert.WayBack;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// `fireweed undo [REPO] CHANGE` and `fireweed undo [REPO] --since MOMENT`.
public final class UndoVerb {
  private static final String PREFIX = "prefix";
  private static final String UNTIL = "until";
  private static final String EXCEPT = "except";
  private static final String CONFIRM = "confirm";
  private static final String KEEP_LATER = "keep-later";
  private static final String OVERWRITE = "overwrite";
  private static final String PARTIAL = "partial";
  private static final String FORCE = "force";
  private static final String KUBECONFIG = "kubeconfig";
  private static final String CONTEXT = "context";
  private static final Pattern REVISIONS = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");

  /// After so long, an agent has saved the end of a change that was just made.
  private static final Duration AGENT_PAUSE = Duration.ofSeconds(3);

  private static final String DETAILS =
      """
      Takes back one change that fireweed changes lists, or all changes between --since and --until,
      and keeps what was changed later. Without --confirm it only shows what it would do. If it is
      interrupted, call it again. It prints the command that undoes the undo.

      A plain key goes back if it still has the value that the change gave it. In an object of
      Kubernetes, only the fields that the change touched go back. What the change created is removed,
      and what it deleted is put back, with its UID. Plain keys that a CHANGE created after one of its
      deletions stay. A key or field that was changed again is a conflict, and nothing is written until
      --keep-later or --overwrite decides.

      Objects are edited and removed through kubectl, which must point at the same cluster. All of
      that is first tried in a dry run on the API server. Without kubectl, the commands are printed.
      Removing a namespace, a CRD, a volume or a claim needs --force. For a Helm upgrade, the helm
      rollback is printed.

      The cluster is that of --endpoints, else of the configuration, as for put-back.

      JSON, stable: one object for each key that is not already as wanted (action, key, key_base64,
      reason, fields, kept, taken_along), and one for each step (preview, result).

      Exit codes: 0 done, or shown; 3 backups are damaged or incomplete, or something was changed back
      at once; 4 a conflict, another cluster, a risk of harm, no kubectl, or a part was not undone; 5
      no such change; 6 the cluster or the API server did not answer.
      """;

  private final Invocation call;
  private final Optional<String> location;
  private final TargetCluster cluster;
  private final PointOpener opener;
  private final CommandWords commands;

  /// @param call without the argument CHANGE
  private UndoVerb(Disk disk, Invocation call) throws IOException {
    this.call = call;
    this.location = PeriodFlags.repository(call, "undo");
    this.commands = UndoCommand.of(call);
    this.cluster = TargetCluster.of(call, location.orElse(""));
    this.opener = PointFlags.opener(disk, call).forKeys().comparingWith(cluster.asSource());
  }

  public static Command command() {
    Stream<Flag> own =
        Stream.of(
            Flag.string(
                PeriodFlags.SINCE,
                "",
                "in place of a CHANGE, undo all that came after this `moment`: 2h, a time, rev:N"),
            PeriodFlags.untilFlag(),
            Flag.repeated(EXCEPT, "ignore these `revisions`: 901 or 901-950; may be repeated"),
            Flag.repeated(PREFIX, "only keys that begin with this `text`; may be repeated"),
            PastFlags.hexFlag(),
            Flag.onOff(CONFIRM, "write, instead of only showing what would be written"),
            Flag.onOff(KEEP_LATER, "in a conflict, keep the later value"),
            Flag.onOff(OVERWRITE, "in a conflict, write the value from before the change"),
            Flag.onOff(PARTIAL, "undo the rest if some keys cannot go back"),
            Flag.onOff(
                FORCE, "write even if the preview warns of harm, or from incomplete backups"),
            RawValues.flag(),
            Flag.string(KUBECONFIG, "", "the configuration `file` for kubectl"),
            Flag.string(CONTEXT, "", "the `name` of the context for kubectl"),
            TargetCluster.withoutLeaseFlag(),
            TargetCluster.otherClusterFlag(),
            TargetCluster.rateFlag(),
            Flag.span("settle", "2s", "the `time` that Kubernetes' controllers get to react"));
    return new Command(
        "undo",
        "[REPO] [CHANGE]",
        "Takes a change back in the running cluster, and keeps the later ones",
        DETAILS,
        PointFlags.flags(
            Stream.of(own, ObjectFlags.flags().stream(), ClusterFlags.BESIDE_KEYS.flags().stream())
                .flatMap(flags -> flags)
                .toArray(Flag[]::new)),
        new Command.Body.Leaf(
            new ArgumentCount.Between(0, 2),
            PointFlags.unpacking(disk -> call -> run(disk, call))));
  }

  private static ExitCode run(Disk disk, Invocation call) throws IOException {
    List<String> words = call.arguments();
    Optional<Long> name =
        words.reversed().stream()
            .findFirst()
            .filter(word -> word.matches("\\d{1,18}"))
            .map(Long::valueOf);
    List<String> rest = words.subList(0, words.size() - (name.isPresent() ? 1 : 0));
    boolean isRange = call.isGiven(PeriodFlags.SINCE);
    if (name.isPresent() && (isRange || call.isGiven(UNTIL))) {
      throw usage("a CHANGE cannot be combined with --since or --until");
    }
    if (rest.size() > 1 || (name.isEmpty() && !isRange) || name.orElse(2L) < 2) {
      throw usage(
          "undo requires the number of a change, or --since\nhint: the command changes lists the numbers");
    }
    if (call.isOn(KEEP_LATER) && call.isOn(OVERWRITE)) {
      throw usage("--keep-later cannot be combined with --overwrite");
    }
    return new UndoVerb(disk, new Invocation(call.path(), rest, -1, call.flags(), call.terminal()))
        .undo(name);
  }

  private ExitCode undo(Optional<Long> name) throws IOException {
    Optional<Side> winner =
        call.isOn(OVERWRITE)
            ? Optional.of(Side.EARLIER)
            : Optional.of(Side.LATER).filter(_ -> call.isOn(KEEP_LATER));
    Rules rules = new Rules(winner, cluster.liberties(), TargetCluster.dispensableLeases(call));
    ChangeFilter filter = filter();
    List<Span> ignored = call.all(EXCEPT).stream().map(UndoVerb::revisions).toList();
    Period.Start since =
        PeriodFlags.since(call, new Period.Start.After(new Moment.AtRevision(name.orElse(1L) - 1)));
    Moment until = PeriodFlags.until(call, since);
    try (UndoPrinter printer = new UndoPrinter(call, WriteOut.of(call));
        EtcdClient client = EtcdClient.open(cluster.options())) {
      UnsavedRows unsaved =
          call.isOn(FORCE) || cluster.asSource().isEmpty()
              ? UnsavedRows.NONE
              : LiveHistory.unsavedRows(client);
      Retry retry = Retry.every(AGENT_PAUSE).atMost(2);
      while (true) {
        try (OpenTimeline open = OpenTimeline.open(opener, location, since, until);
            ActWrites change =
                name.isPresent()
                    ? ActWrites.ofChange(open, filter, name.get(), unsaved)
                    : ActWrites.ofPeriod(open, filter)) {
          if (change.goesOnUnsaved() && open.isFollowed() && retry.again()) {
            continue;
          }
          WholeChange whole = new WholeChange(call, open, change, call.isOn(FORCE));
          if (name.isEmpty()) {
            ChangesVerb.tellPeriod(call, open.timeline());
          }
          whole.requireNoGap();
          if (name.isPresent()) {
            whole.requireEnded();
          }
          change.ignore(ignored);
          printer.changes(change.acts());
          return revert(whole, until, rules, client, printer);
        }
      }
    }
  }

  private ExitCode revert(
      WholeChange whole, Moment until, Rules rules, EtcdClient client, UndoPrinter printer)
      throws IOException {
    try (KeySources keys =
            KeySources.ofRepository(call, location, cluster.options(), cluster.settings());
        Kubectl kubectl = new Kubectl(kubeFlags(CONTEXT), call.terminal().environment());
        Scratch scratch = PointFlags.folders(call).newScratch()) {
      Revert revert =
          new Revert(
              whole.change(),
              new Revert.Cluster(client, keys.evidence(), kubectl),
              rules,
              scratch,
              printer,
              call.now());
      if (!whole.change().isOfOneAct() && cluster.asSource().isPresent()) {
        whole.requireSaved(until, revert);
      }
      List<String> rollbacks =
          revert.rollbacks().stream()
              .map(one -> line(one.line(), kubeFlags("kube-" + CONTEXT)))
              .toList();
      printer.rollbacks(rollbacks);
      Optional<Long> before = revert.findRevisionBefore();
      ExitCode exit = ExitCode.DONE;
      if (before.isPresent()) {
        PointName point = new PointName.InRepository(location, new Moment.AtRevision(before.get()));
        try (OpenPoint earlier = opener.open(point, History.Trust.PROVEN, revert.excerpt())) {
          exit = finish(revert, earlier, printer);
        }
      } else if (rollbacks.isEmpty()) {
        printer.advise("nothing to undo: the backups have no such change in that period");
      }
      if (exit == ExitCode.DONE && !rollbacks.isEmpty()) {
        throw new RefusedException(
            Code.CANNOT_UNDO,
            "a Helm upgrade was not undone, because Helm has to run its hooks and keep its history",
            "run the printed helm rollback, which also takes back later upgrades of that release");
      }
      return exit;
    }
  }

  private ExitCode finish(Revert revert, OpenPoint before, UndoPrinter printer) throws IOException {
    Preview preview = revert.preview(before);
    cluster.requireNotReplaced(preview.putBack(), location, before.built());
    printer.preview(preview);
    if (!before.isComplete() && !call.isOn(FORCE)) {
      throw Refusals.incomplete(before);
    }
    preview.requireNoConflict();
    if (!call.isOn(PARTIAL)) {
      preview.requireNoRefusal();
    }
    preview.requireKubectl();
    ExitCode done = preview.leavesSomethingUndone() ? ExitCode.REFUSED : ExitCode.DONE;
    if (preview.counts().writes() == 0) {
      printer.advise("nothing to write");
      return done;
    }
    if (!call.isOn(CONFIRM)) {
      printer.advise("nothing was changed; to write, add --confirm");
      return ExitCode.DONE;
    }
    if (!call.isOn(FORCE)) {
      preview.requireNoHarm();
    }
    long first = revert.revision();
    Counts result =
        revert.run(preview, before, new Pace(call.number("rate"), call.duration("settle")));
    printer.result(result, takingBack(revert.findWayBack(first)), preview);
    if (result.of(Action.CHANGED_BACK) + result.of(Action.MISSED) == 0) {
      return done;
    }
    printer.advise(
        Code.UNDO_INCOMPLETE.tag(
            result.of(Action.CHANGED_BACK) > 0
                ? "something has repeated the change; correct or pause it, such as a GitOps tool or an autoscaler, and run the same command again"
                : "some keys were not written; run the same command again"));
    return result.of(Action.CHANGED_BACK) > 0 ? ExitCode.DAMAGED : ExitCode.REFUSED;
  }

  private String takingBack(WayBack way) {
    if (!way.isChecked()) {
      RemarkPrinter.note(
          call,
          "the cluster's history could not be read, so the command that takes this undo back may include writes of others; check its preview");
    }
    List<String> words =
        new ArrayList<>(List.of("rev:" + way.after(), "--" + UNTIL, "rev:" + way.upTo()));
    for (Span span : way.others()) {
      words.add("--" + EXCEPT);
      words.add(span.first() + (span.last() == span.first() ? "" : "-" + span.last()));
    }
    words.addAll(way.selectors());
    words.addAll(kubeFlags(CONTEXT));
    return CommandWords.line(commands.undo("--" + PeriodFlags.SINCE, words));
  }

  private static Span revisions(String text) {
    Matcher found = REVISIONS.matcher(text);
    if (found.matches()) {
      long first = Long.parseLong(found.group(1));
      long last = found.group(2) == null ? first : Long.parseLong(found.group(2));
      if (first <= last) {
        return new Span(first, last);
      }
    }
    throw usage("--except must be a revision, or a first and a last revision such as 901-950");
  }

  private ChangeFilter filter() {
    List<Bytes> prefixes =
        call.all(PREFIX).stream().map(word -> PastFlags.key(call, word)).toList();
    if (prefixes.contains(Bytes.EMPTY)) {
      throw usage("--prefix must not be empty");
    }
    return new ChangeFilter(
        prefixes, ObjectFlags.filter(call), ChangeFilter.Events.ACTS, ChangeFilter.Noise.HIDDEN);
  }

  /// @param context what the other program calls that flag
  private List<String> kubeFlags(String context) {
    List<String> words = new ArrayList<>();
    call.findText(KUBECONFIG).ifPresent(file -> words.addAll(List.of("--" + KUBECONFIG, file)));
    call.findText(CONTEXT).ifPresent(name -> words.addAll(List.of("--" + context, name)));
    return words;
  }

  private static String line(String command, List<String> flags) {
    return flags.stream().map(ShellWord::of).reduce(command, (line, word) -> line + " " + word);
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}
