package io.fireweed.undo.changes;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/// The acts that may still grow. An act that has ended goes into the spool, if it is to be shown.
final class Drafts {
  /// Beyond so many, the draft that has been quiet for longest is ended.
  private static final int MAX_OPEN = 5000;

  private final ChangeSpool spool;
  private final SequencedMap<Long, Draft> open = new LinkedHashMap<>(16, 0.75f, true);

  Drafts(ChangeSpool spool) {
    this.spool = spool;
  }

  Draft begin(Deed deed) throws IOException {
    Draft draft = new Draft(deed);
    open.put(draft.name, draft);
    if (open.size() > MAX_OPEN) {
      end(Objects.requireNonNull(open.pollFirstEntry()).getValue());
    }
    return draft;
  }

  Optional<Draft> find(long name) {
    return name == 0 ? Optional.empty() : Optional.ofNullable(open.get(name));
  }

  boolean isOpen(Draft draft) {
    return find(draft.name).isPresent();
  }

  /// Takes the news that no further deed will join a draft.
  void retire(Draft draft) throws IOException {
    if (!draft.hasRemovedObjects && open.remove(draft.name) != null) {
      end(draft);
    }
  }

  /// Makes an act a part of an earlier one.
  void merge(Draft later, Draft first) throws IOException {
    open.remove(later.name);
    first.addAll(later);
    spool.merge(later.name, first.name);
  }

  /// Shows an act as it is now, whatever joins it later.
  void freeze(Draft draft) throws IOException {
    if (isOpen(draft)) {
      end(draft);
      draft.isPlaced = false;
    }
  }

  void finish() throws IOException {
    for (Draft draft : open.values()) {
      end(draft);
    }
    open.clear();
  }

  private void end(Draft draft) throws IOException {
    if (draft.isPlaced) {
      spool.fill(draft.end());
    }
  }
}
