package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.tick.TickClaim;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The histories that the saved cluster contradicts, and that no restore has left behind.
///
/// As long as one is in the repository, the cluster may be a wiped one: so every run tells.
final class Rivals {
  private Rivals() {}

  /// {@return those of a history that begins}
  static List<String> of(HistoryRecord record) {
    return record.contradicts().keySet().stream()
        .filter(history -> !record.replaces().containsKey(history))
        .sorted()
        .toList();
  }

  /// {@return whether its cluster had written nothing, so that no row tells it from another}
  static boolean isOfEmptyCluster(Head head) {
    return head.revision() <= 1;
  }

  /// {@return why an empty history does not go on: the cluster that it contradicted is back}
  static Optional<String> findReturn(Run run, Continuity continuity) throws IOException {
    Head head = run.writer().head();
    Reading now = continuity.now();
    if (!isOfEmptyCluster(head) || head.rivals().isEmpty() || now.revision() == head.revision()) {
      return Optional.empty();
    }
    Ends ends = new Ends(run.readCatalog(), run.workspace());
    for (Folder folder : ends.catalog().folders()) {
      Optional<Position> end =
          head.rivals().contains(folder.id()) ? ends.findPosition(folder) : Optional.empty();
      long revision = end.map(Position::revision).orElse(0L);
      if (revision > 1
          && revision >= now.compactRevision()
          && revision <= now.revision()
          && now.revision() - revision <= Following.MAX_WATCHED_REVISIONS
          && continuity.watchesRowsOf(end.orElseThrow()).orElse(false)) {
        return Optional.of("the keys of history " + folder.id() + " were back");
      }
    }
    return Optional.empty();
  }

  /// {@return why a new history must record that other machines have saved another cluster}
  ///
  /// A linearizable read gives every revision that was saved of this cluster before it. Without a
  /// record, readers would take a clone, or the other side of a split, for the newer part of this
  /// one.
  ///
  /// @param earlier the head with which the step began
  static Optional<String> findUnrecorded(Run run, AnsweringMember member, Optional<Head> earlier)
      throws IOException {
    Head head = run.writer().head();
    if (head.isSplit() || earlier.filter(Head::isSplit).isPresent()) {
      return findBeyond(run, member, "the cluster was split, and");
    }
    Optional<Head> last = earlier.filter(one -> one.history().equals(head.history()));
    try {
      // It takes a list of all objects, so it goes with the witness, or needs a sign.
      return last.isPresent()
              && (!last.get().witnessed().equals(head.witnessed())
                  || isClaimedBeyond(run, last.get()))
          ? findBeyond(run, member, "a clone saves under this name: this cluster")
          : Optional.empty();
    } catch (MemberFailure | Fault | IOException unread) {
      run.note("the other histories could not be read: " + unread.getMessage());
      return Optional.empty();
    }
  }

  /// {@return whether the cluster is idle below what an agent says to have stored} One that writes
  /// gives readers rows to compare.
  private static boolean isClaimedBeyond(Run run, Head last) throws IOException {
    Head head = run.writer().head();
    return head.seenRevision() == last.seenRevision()
        && TickClaim.read(run.job().repository(), run.job().cluster().name(), head.clusterId())
            > head.seenRevision();
  }

  private static Optional<String> findBeyond(Run run, AnsweringMember member, String cause)
      throws IOException {
    Head head = run.writer().head();
    Catalog catalog = run.readCatalog();
    long revision = member.revision();
    Optional<Long> users = Accounts.findRevision(head.accountsSeen(), member);
    List<Folder> ahead =
        catalog.folders().stream()
            .filter(folder -> folder.lastRevision() > revision || hasNewerUsers(folder, users))
            .toList();
    if (ahead.isEmpty()) {
      return Optional.empty();
    }
    Lines lines = new Lines(catalog);
    Set<String> recorded = new HashSet<>(head.rivals());
    for (Folder folder : catalog.folders()) {
      Set<String> denied =
          folder.record().map(record -> record.contradicts().keySet()).orElse(Set.of());
      if (folder.id().equals(head.history())) {
        // A clone with this machine's id leaves its ticks here.
        if (LastTick.find(folder).filter(tick -> tick.name().to() > revision).isEmpty()) {
          recorded.add(folder.id());
        }
        recorded.addAll(denied);
      } else if (denied.contains(head.history())) {
        recorded.add(folder.id());
      }
    }
    return ahead.stream()
        .filter(folder -> folder.head().isPresent() || folder.findNewest().isPresent())
        .filter(folder -> !recorded.contains(folder.id()) && !lines.isReplaced(folder))
        .findFirst()
        .map(
            folder ->
                folder.lastRevision() > revision
                    ? "%s stood at revision %d after history %s had saved %d"
                        .formatted(cause, revision, folder.id(), folder.lastRevision())
                    : "%s lacked changes of users or roles that history %s had saved"
                        .formatted(cause, folder.id()));
  }

  /// @param authRevision the cluster's, read after the folder was
  static boolean hasNewerUsers(Folder folder, Optional<Long> authRevision) {
    return authRevision
        .flatMap(now -> folder.head().flatMap(Head::findAuthRevision).filter(saved -> saved > now))
        .isPresent();
  }

  /// Forgets those of the head that are gone, and tells of the others.
  static void check(Run run) {
    List<String> noted = run.writer().head().rivals();
    if (noted.isEmpty()) {
      return;
    }
    try {
      Catalog catalog = run.readCatalog();
      List<Folder> standing = standing(catalog, noted);
      List<String> left = standing.stream().map(Folder::history).distinct().sorted().toList();
      run.writer().change(head -> head.withRivals(left));
      if (!left.isEmpty()) {
        long highest = standing.stream().mapToLong(Folder::knownRevision).max().orElseThrow();
        long reach = standing.stream().mapToLong(Folder::lastRevision).max().orElseThrow();
        run.problem(
            problem(
                run,
                left,
                ", saved up to revision " + reach,
                mayBeBack(run, catalog, highest),
                ownAmong(run, standing)));
      }
    } catch (Fault | IOException unread) {
      run.note("the other histories could not be read: " + unread.getMessage());
      run.problem(problem(run, noted, "", "", noted));
    }
  }

  private static List<Folder> standing(Catalog catalog, List<String> noted) throws IOException {
    Lines lines = new Lines(catalog);
    return catalog.folders().stream()
        .filter(folder -> noted.contains(folder.history()) && !lines.isReplaced(folder))
        .toList();
  }

  /// {@return a line of hint, if a history that began empty may have gone on with the old cluster}
  private static String mayBeBack(Run run, Catalog catalog, long highest) {
    Head head = run.writer().head();
    boolean beganEmpty =
        catalog.folders().stream()
            .flatMap(folder -> folder.record().stream())
            .anyMatch(record -> record.id().equals(head.history()) && record.revision() <= 1);
    return beganEmpty && head.revision() >= highest
        ? "hint: if etcd only started without its disk, and has it again, delete the backups made since; the next run compares anew: fireweed expire REPO --history "
            + head.history()
            + " --confirm\n"
        : "";
  }

  private static List<String> ownAmong(Run run, List<Folder> folders) {
    return folders.stream()
        .filter(folder -> folder.machine().equals(run.job().machine()))
        .map(Folder::history)
        .distinct()
        .sorted()
        .toList();
  }

  /// @param own those that this machine has written, or may have
  private static Problem problem(
      Run run, List<String> histories, String reach, String also, List<String> own) {
    return new Problem(
        "expected the cluster of history %s%s, found another at revision %d, which no recorded restore has made; both are kept"
            .formatted(String.join(", ", histories), reach, run.writer().head().revision()),
        "if it was wiped, stop its members and restore; see what there is with: fireweed points REPO\n"
            + also
            + "hint: if you want the new cluster, give it another cluster.name; or delete the old backups for good: fireweed expire REPO --history "
            + String.join(",", histories)
            + " --confirm"
            + (own.isEmpty()
                ? ""
                : "\nhint: that also deletes this machine's own earlier backups, in history "
                    + String.join(", ", own)
                    + ". If a clone with its machine id has written there, these are the past of the running cluster, and are lost too"));
  }
}
