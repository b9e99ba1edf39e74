package io.fireweed.undo.changes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/// Gives a plain key that is rewritten all the time an act of its own.
///
/// Such an act may be older than all backups. So it begins with the key's first write in the
/// period, and each of its revisions names the writes from there on.
final class SteadyKeys {
  /// From so many times on, a key counts as rewritten all the time.
  static final int TIMES = 10;

  /// More lines than this help nobody. Further keys share the acts of their [KeyLanes].
  private static final int MAX_KEYS = 1000;

  private record Line(Draft draft, long lastMillis) {}

  private final Drafts drafts;

  /// By the hash of a key. The one that was written last comes last.
  private final SequencedMap<Long, Line> lines = new LinkedHashMap<>();

  SteadyKeys(Drafts drafts) {
    this.drafts = drafts;
  }

  /// {@return the act of a put of such a key}
  ///
  /// @param earlier the names of the last acts that have put the key, the oldest first
  Optional<Draft> join(Deed deed, List<Long> earlier) throws IOException {
    Step step = deed.edit().step();
    while (!lines.isEmpty()
        && step.earliestMillis()
                - Objects.requireNonNull(lines.firstEntry()).getValue().lastMillis()
            > Streaks.MAX_PAUSE_MILLIS) {
      lines.pollFirstEntry();
    }
    Line known = lines.remove(deed.edit().hash());
    if (lines.size() >= MAX_KEYS) {
      return Optional.empty();
    }
    boolean goesOn =
        known != null
            && drafts.isOpen(known.draft())
            && (known.draft().isPlaced || !step.isWanted());
    Draft draft = known != null && goesOn ? known.draft() : begin(deed, earlier);
    lines.put(deed.edit().hash(), new Line(draft, step.seen().byMillis()));
    return Optional.of(draft);
  }

  /// The acts in which the key was alone, before it turned out to be steady, become one.
  private Draft begin(Deed deed, List<Long> earlier) throws IOException {
    List<Draft> alone = new ArrayList<>();
    for (long name : earlier.reversed()) {
      Optional<Draft> draft = drafts.find(name).filter(Draft::hasPutOneKey);
      if (draft.isEmpty()) {
        break;
      }
      draft.get().isOfSteadyKey = true;
      if (draft.get().isPlaced) {
        alone.addFirst(draft.get());
      }
    }
    Draft first = alone.isEmpty() ? drafts.begin(deed) : alone.removeFirst();
    for (Draft later : alone) {
      drafts.merge(later, first);
    }
    first.isOfSteadyKey = true;
    return first;
  }

  void clear() {
    lines.clear();
  }
}
