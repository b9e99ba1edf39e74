package io.fireweed.restore.salvage;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wal.LogPiece;
import io.fireweed.format.wire.Origin;
import io.fireweed.restore.salvage.Survivor.KnownVoters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;

/// Who voted when, along a chain: from the oldest configuration that a file names and the chain
/// confirms, through every membership change behind it.
///
/// The changes that found a cluster were never voted on: its founders vote from the first entry on,
/// so together they are one step.
///
/// @param steps ascending; empty if nothing names the voters
record VoterHistory(List<Step> steps) {
  /// Members write the changes that found a cluster themselves, in this term.
  private static final long FOUNDING_TERM = 1;

  /// How a configuration came about.
  enum Cause {
    /// The first one that is known.
    FOUNDED,
    /// Its members agreed on it.
    AGREED,
    /// `--force-new-cluster`: a member wrote the change by itself.
    FORCED
  }

  /// A configuration and the entry from which on it holds.
  ///
  /// @param term of that entry
  /// @param inForceFrom entries from this index on were surely committed by these voters
  record Step(long index, long term, long inForceFrom, ConfState voters, Cause cause) {}

  VoterHistory {
    steps = List.copyOf(steps);
  }

  /// Reads the membership changes of a chain.
  static VoterHistory of(Disk disk, Inquest inquest, LogChain chain) throws IOException {
    List<KnownVoters> known = new ArrayList<>();
    if (chain.first() == 1) {
      known.add(new KnownVoters(LogPosition.START, ConfState.EMPTY));
    }
    inquest.survivors().forEach(survivor -> known.addAll(survivor.knownVoters()));
    Optional<KnownVoters> start = oldest(known, chain).or(() -> oldest(ofDbs(inquest), chain));
    if (start.isEmpty()) {
      return new VoterHistory(List.of());
    }
    List<Entry> changes = new ArrayList<>();
    for (LogChain.Stretch stretch : chain.stretches()) {
      LogPiece piece = inquest.piece(stretch.fragment());
      LogEvidence.Present log = inquest.log(stretch.fragment());
      long from = Math.max(stretch.first(), start.get().at().index() + 1);
      changes.addAll(log.changes(disk, piece, from, stretch.last()));
    }
    return of(start.get(), changes, index -> inForceFrom(inquest, index));
  }

  /// Follows membership changes from a known configuration on.
  ///
  /// @param inForceFrom by index of a change, from when on it was surely in force
  static VoterHistory of(KnownVoters start, List<Entry> changes, LongUnaryOperator inForceFrom) {
    long begin = start.at().index();
    List<Step> steps = new ArrayList<>();
    steps.add(new Step(begin, FOUNDING_TERM, begin + 1, start.voters(), Cause.FOUNDED));
    for (Entry change : changes) {
      Step before = steps.getLast();
      ConfState after = before.voters().after(change);
      if (before.index() == 0 && isFounding(change)) {
        steps.set(0, new Step(0, FOUNDING_TERM, 1, after, Cause.FOUNDED));
      } else {
        Cause cause = isForced(change) ? Cause.FORCED : Cause.AGREED;
        long from = inForceFrom.applyAsLong(change.index());
        steps.add(new Step(change.index(), change.term(), from, after, cause));
      }
    }
    return new VoterHistory(steps);
  }

  private static boolean isFounding(Entry change) {
    return change.term() == FOUNDING_TERM
        && change.type() == EntryType.CONF_CHANGE
        && decode(change).type() == ConfChangeType.ADD_NODE;
  }

  /// A change that somebody asked for has a request id.
  static boolean isForced(Entry change) {
    return change.type() == EntryType.CONF_CHANGE && decode(change).id() == 0;
  }

  private static ConfChange decode(Entry change) {
    return ConfChange.decode(change.data().segment(), new Origin("entry " + change.index(), 0));
  }

  private static long inForceFrom(Inquest inquest, long index) {
    return inquest.logs().stream()
        .flatMap(log -> log.changes().stream())
        .filter(change -> change.index() == index)
        .mapToLong(ChangeWatch.Change::inForceFrom)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private static Optional<KnownVoters> oldest(List<KnownVoters> known, LogChain chain) {
    return known.stream()
        .filter(point -> isOn(chain, point.at()))
        .min(Comparator.comparingLong(point -> point.at().index()));
  }

  /// With the first segments gone, and no `.snap` file, the dbs name the voters. They come last:
  /// what a restore by 3.4 took out is still in them.
  private static List<KnownVoters> ofDbs(Inquest inquest) {
    List<KnownVoters> known = new ArrayList<>();
    for (Survivor survivor : inquest.survivors()) {
      for (DbEvidence.Whole db : survivor.wholeDbs()) {
        KnownCommitted last = KnownCommitted.of(survivor, db);
        if (last.term().isPresent() && !db.voters().voters().isEmpty()) {
          LogPosition at = new LogPosition(last.term().getAsLong(), last.index());
          known.add(new KnownVoters(at, db.voters()));
        }
      }
    }
    return known;
  }

  private static boolean isOn(LogChain chain, LogPosition at) {
    boolean meets = chain.first() <= at.index() + 1 && at.index() <= chain.last();
    OptionalLong there = chain.termAt(at.index());
    return meets && (there.isEmpty() || there.getAsLong() == at.term());
  }

  /// {@return the voters after the last change}
  ConfState last() {
    return steps.isEmpty() ? ConfState.EMPTY : steps.getLast().voters();
  }

  /// {@return the voters that may have committed an entry: those after the last change up to it,
  /// and, if that was still on its way, those before}
  List<ConfState> around(long index) {
    List<ConfState> found = new ArrayList<>();
    for (int i = steps.size() - 1; i >= 0 && found.isEmpty(); i--) {
      if (steps.get(i).index() <= index || i == 0) {
        found.add(steps.get(i).voters());
        if (i > 0 && index < steps.get(i).inForceFrom()) {
          found.add(steps.get(i - 1).voters());
        }
      }
    }
    return found;
  }

  /// {@return the entries that the voters decided about up to `last`, each a change of themselves,
  /// and `last`}
  List<KnownCommitted> decided(KnownCommitted last) {
    List<KnownCommitted> decided = new ArrayList<>();
    for (Step step : steps.reversed()) {
      if (step.cause() == Cause.AGREED && step.index() < last.index()) {
        decided.add(new KnownCommitted(step.index(), OptionalLong.of(step.term())));
      }
    }
    decided.add(last);
    return decided;
  }

  /// {@return each time that a member became a cluster of its own}
  List<Forced> forced() {
    List<Forced> found = new ArrayList<>();
    for (int i = 1; i < steps.size(); i++) {
      Step before = steps.get(i - 1);
      Step step = steps.get(i);
      boolean isGoingOn = before.cause() == Cause.FORCED && before.index() == step.index() - 1;
      if (step.cause() == Cause.FORCED && !isGoingOn) {
        KnownCommitted entry = new KnownCommitted(step.index(), OptionalLong.of(step.term()));
        found.add(new Forced(entry, before.voters()));
      }
    }
    return found;
  }

  /// @param entry the first one that the member wrote by itself
  /// @param before who voted until then
  record Forced(KnownCommitted entry, ConfState before) {}
}
