package io.fireweed.agent.page;

import io.fireweed.archive.timeline.GenerationOutline;
import io.fireweed.undo.browse.ListedAct;
import io.fireweed.undo.browse.Suggestions;
import io.fireweed.undo.changes.Act;
import io.fireweed.undo.changes.ActWords;
import io.fireweed.undo.changes.Deletion;
import io.fireweed.undo.changes.DeletionWords;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One line of `fireweed changes`, with the commands that take it back.
record ChangeView(
    long name,
    String by,
    String told,
    Instant time,
    Optional<Instant> earliest,
    List<Act.Field> fields,
    boolean moreFields,
    long keys,
    long terminating,
    boolean large,
    boolean largeDeletion,
    boolean editsObjects,
    Optional<Long> before,
    long after,
    String folder,
    Suggestions.Command command,
    List<PutBack> putBacks) {
  /// The other way back for a group of deletions. It also finds a key that the change itself had
  /// created, and one whose lease has ended.
  record PutBack(Optional<Suggestions.Command> command, List<String> cautions) {}

  static ChangeView of(ListedAct listed, GenerationOutline generation, Suggestions suggestions) {
    Act act = listed.act();
    Act.Extent extent = act.extent();
    return new ChangeView(
        act.name(),
        ActWords.by(act),
        ActWords.what(act),
        timeOf(act, generation),
        findEarliest(act),
        act.fields(),
        act.hasMoreFields(),
        ListedAct.keyCount(act),
        listed.deletions().stream().mapToLong(Deletion::terminatingCount).sum(),
        ListedAct.isLarge(act),
        ListedAct.isLargeDeletion(act),
        !extent.kinds().isEmpty() && extent.deletedCount() < extent.count(),
        listed.before(),
        act.lastRevision(),
        listed.place().id(),
        suggestions.undo(act),
        listed.deletions().stream()
            .map(one -> new PutBack(suggestions.findPutBack(one), DeletionWords.cautions(one)))
            .toList());
  }

  /// {@return whether a part of an act may lie in a period}
  static boolean isWithin(Act act, GenerationOutline generation, Instant from, Instant to) {
    Instant time = timeOf(act, generation);
    Instant end = act.lastSeen().findTime().filter(time::isBefore).orElse(time);
    return !end.isBefore(from) && !findEarliest(act).orElse(time).isAfter(to);
  }

  private static Instant timeOf(Act act, GenerationOutline generation) {
    return act.seen().findTime().orElseGet(() -> generation.timeOf(act.name()));
  }

  private static Optional<Instant> findEarliest(Act act) {
    return act.seen().findEarliest().filter(_ -> !act.seen().isExact());
  }
}
