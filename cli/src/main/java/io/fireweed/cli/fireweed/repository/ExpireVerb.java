package io.fireweed.cli.fireweed.repository;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.archive.retention.Keep;
import io.fireweed.archive.retention.PinExpiry;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// `fireweed expire REPO [FOLDER...] --keep-… [--confirm]`.
public final class ExpireVerb {
  private static final String WITHIN = "keep-within";
  private static final List<String> RULES =
      List.of("last", "hourly", "daily", "weekly", "monthly", "yearly");
  private static final String DETAILS =
      """
      Removes old full snapshots (bases), each with the incremental backups that follow it.
      A FOLDER is CLUSTER, CLUSTER/MACHINE or
      CLUSTER/MACHINE/HISTORY; without one, all of REPO. The rules count in each history by itself, as
      restic's do; --keep-within counts back from the cluster's newest backup.
      A history's newest chain always stays, and so does what a file under plans/ names.

      What expires is marked, and deleted by a call at least a day later, so that restores under way
      finish. Without --confirm nothing is changed.

      --history ID removes that whole history at once, such as that of a cluster that started empty.

      Exit codes: 0 done or previewed; 1 a deletion failed; 3 the newest chain is damaged, and nothing was
      deleted; 4 a pin or plan needs the history; 5 no such folder.
      """;

  private ExpireVerb() {}

  public static Command command() {
    Stream<Flag> rules =
        RULES.stream()
            .map(rule ->
                Flag.uint(
                    "keep-" + rule,
                    0,
                    "keep this many "
                        + (rule.equals("last") ? "of the newest" : rule)
                        + " full snapshots"));
    Stream<Flag> others =
        Stream.of(
            Flag.span(WITHIN, "0s", "keep every revision of this time, such as 7d"),
            Flag.strings("history", "", "remove the whole history of this `id`"),
            Flag.onOff(
                "now",
                "delete without waiting a day, as for a full store; restores under way may fail"),
            Flag.onOff("confirm", "mark and delete, instead of only showing what would expire"));
    return new Command(
        "expire",
        "REPO [FOLDER...] --keep-within 7d",
        "Removes old backups",
        DETAILS,
        RepositoryFlags.flags(Stream.concat(rules, others).toArray(Flag[]::new)),
        new Command.Body.Leaf(new ArgumentCount.Any(), ExpireVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Optional<Keep> keep = keep(call);
    try (OpenRepository access = RepositoryFlags.open(call)) {
      Catalog catalog = access.catalog();
      List<Folder> folders = chosen(call, catalog);
      if (call.isOn("confirm")) {
        new PinExpiry(catalog, call.now())
            .removeEnded()
            .forEach(pin ->
                RemarkPrinter.note(call, "the pin " + StoredText.shown(pin.name()) + " has ended"));
      }
      Expiry expiry = new Expiry(catalog, call.now());
      List<Expiry.Change> changes = new ArrayList<>();
      for (Folder folder : folders) {
        changes.add(
            keep.isPresent() ? expiry.plan(folder, keep.get()) : expiry.planRemoval(folder));
      }
      if (keep.isEmpty()) {
        warnOfNewest(call, catalog, folders);
      }
      if (call.isOn("now")) {
        changes.replaceAll(Expiry.Change::atOnce);
      }
      for (Expiry.Change change : changes) {
        if (call.isOn("confirm")) {
          expiry.apply(change);
        }
        call.terminal()
            .out()
            .println(
                format == WriteOut.JSON
                    ? json(change, call.isOn("confirm")).toString()
                    : line(change, call.isOn("confirm")));
      }
    }
    if (!call.isOn("confirm")) {
      RemarkPrinter.note(call, "a dry run: nothing was changed; to do it, add --confirm");
    }
    return ExitCode.DONE;
  }

  private static void warnOfNewest(Invocation call, Catalog catalog, List<Folder> removed) {
    for (String cluster : catalog.clusters()) {
      long gone = lastRevision(removed.stream(), cluster);
      long left =
          lastRevision(
              catalog.folders().stream().filter(folder -> !removed.contains(folder)), cluster);
      if (gone > left) {
        call.terminal()
            .err()
            .println(
                "warning: this removes the furthest backups of %s, up to revision %d; %s"
                    .formatted(
                        StoredText.shown(cluster),
                        gone,
                        left == 0
                            ? "no others remain"
                            : "@latest then ends at " + left + " at most"));
      }
    }
  }

  private static long lastRevision(Stream<Folder> folders, String cluster) {
    return folders
        .filter(folder -> folder.cluster().equals(cluster))
        .mapToLong(Folder::lastRevision)
        .max()
        .orElse(0);
  }

  private static Optional<Keep> keep(Invocation call) {
    int[] counts =
        RULES.stream()
            .mapToLong(rule -> call.number("keep-" + rule))
            .mapToInt(
                count -> count < 0 ? Integer.MAX_VALUE : Math.clamp(count, 0, Integer.MAX_VALUE))
            .toArray();
    Duration within = call.duration(WITHIN);
    if (call.isGiven(WITHIN) && within.compareTo(Keep.SHORTEST_WINDOW) < 0) {
      throw new CommandFailure(ExitCode.USAGE, "--keep-within must be " + Keep.WINDOW_RULE);
    }
    boolean hasRule = within.isPositive() || IntStream.of(counts).anyMatch(count -> count > 0);
    if (hasRule != call.list("history").isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give either a rule above 0 such as --keep-within 7d, or --history ID"
              + (hasRule ? ", not both" : ""));
    }
    return hasRule
        ? Optional.of(
            new Keep(within, counts[0], counts[1], counts[2], counts[3], counts[4], counts[5]))
        : Optional.empty();
  }

  private static List<Folder> chosen(Invocation call, Catalog catalog) {
    List<Folder> below =
        matching(
            catalog.folders(),
            call.arguments().stream().skip(1).toList(),
            (folder, word) -> folder.path().startsWith(word.replaceFirst("/*$", "/")));
    return matching(below, call.list("history"), (folder, id) -> folder.id().equals(id));
  }

  /// {@return the folders that some word names, all if there is no word}
  private static List<Folder> matching(
      List<Folder> folders, List<String> words, BiPredicate<Folder, String> names) {
    for (String word : words) {
      if (folders.stream().noneMatch(folder -> names.test(folder, word))) {
        throw new NotFoundException(
            "the repository has no folder or history " + StoredText.shown(word),
            Advice.of("see them with: ").run("fireweed points REPO"));
      }
    }
    return folders.stream()
        .filter(
            folder -> words.isEmpty() || words.stream().anyMatch(word -> names.test(folder, word)))
        .toList();
  }

  private static String line(Expiry.Change change, boolean isDone) {
    Function<List<ObjectName>, String> amount =
        names ->
            Humanize.count(names.size(), "object")
                + " ("
                + Humanize.bytes(change.folder().sizeBytes(names))
                + ")";
    String start =
        StoredText.shown(change.folder().path())
            + ": "
            + (isDone ? "deleted " : "would delete ")
            + amount.apply(change.deleted());
    return start
        + switch (change.scope()) {
          case HISTORY -> ", the whole history up to revision " + change.folder().knownRevision();
          case OLD_CHAINS ->
              (isDone ? ", marked " : ", would mark ")
                  + amount.apply(change.marked())
                  + " to go in a day; marked before: "
                  + amount.apply(change.waiting());
        };
  }

  private static Json json(Expiry.Change change, boolean isDone) {
    Function<List<ObjectName>, List<String>> texts =
        names -> names.stream().map(ObjectName::text).toList();
    return new Json()
        .beginObject()
        .name("folder")
        .value(change.folder().path())
        .name("confirmed")
        .value(isDone)
        .name("marked")
        .values(texts.apply(change.marked()))
        .name("waiting")
        .values(texts.apply(change.waiting()))
        .name("deleted")
        .values(texts.apply(change.deleted()))
        .end();
  }
}
