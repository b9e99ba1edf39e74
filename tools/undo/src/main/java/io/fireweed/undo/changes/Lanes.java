package io.fireweed.undo.changes;

import io.fireweed.kubernetes.author.Managers;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.revert.FieldOwners;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// The acts that a write of an object may join because it follows them closely.
///
/// A lane holds the objects that one manager writes, the objects that are deleted, or those that
/// are put back. A command writes each object once, so a second write of an object begins another
/// act. An encrypted object shows no manager, and joins the nearest writes of any manager.
///
/// A name must not depend on where the reading began. So a stream of writes without a pause is not
/// cut after a number of writes, but at every fifth minute of the clock, once it has lasted long.
final class Lanes {
  static final long MAX_PAUSE_MILLIS = 3000;

  /// A put-back waits for the controllers between its stages.
  private static final long MAX_PUT_BACK_PAUSE_MILLIS = 5000;

  /// Between an encrypted object and the writes of a manager.
  private static final long MAX_GUESSED_PAUSE_MILLIS = 1000;

  /// The same where no agent has watched. A later change of a password must not join an apply.
  private static final long MAX_GUESSED_PAUSE_REVISIONS = 50;

  /// What an apply may take for each object whose time is hidden by encryption.
  private static final long MAX_OBJECT_MILLIS = 250;

  private static final long CUT_MILLIS = 300_000;
  static final int MAX_LANES = 1000;

  private enum Sort {
    WRITES,
    DELETIONS,
    PUT_BACK
  }

  /// Noise has lanes of its own, so that showing it renames no other act.
  ///
  /// @param tenant the prefix of the API server
  private record Place(Sort sort, String tenant, String manager, boolean isNoise) {
    Place of(String other) {
      return new Place(sort, tenant, other, isNoise);
    }
  }

  /// @param firstCut the number of the five minutes in which its writes began without a pause
  /// @param endMillis by the API server's clock, the latest time of its last write; 0 if unknown
  private record Lane(Place place, Draft draft, Deed.Stamp last, long firstCut, long endMillis) {}

  private final Drafts drafts;
  private final SequencedMap<Place, Lane> lanes = new LinkedHashMap<>(16, 0.75f, true);

  Lanes(Drafts drafts) {
    this.drafts = drafts;
  }

  /// {@return the act of a deed}
  ///
  /// @param lastWriter the name of the act that last wrote its key; 0 if there is none
  Draft join(Deed deed, long lastWriter) throws IOException {
    Place place = place(deed);
    Deed.Stamp stamp = deed.stamp();
    // An undo writes each object twice, and encryption hides that only managers change the second
    // time.
    Lane undo = lanes.get(place.of(FieldOwners.UNDO));
    boolean isHandover =
        place.manager().isEmpty() && undo != null && undo.draft().name == lastWriter;
    long lastAct = isHandover ? 0 : lastWriter;
    Optional<Lane> near = findNear(place, stamp, lastAct);
    if (near.isPresent() && near.get().place().manager().isEmpty()) {
      lanes.remove(near.get().place());
    } else if (near.isPresent()) {
      place = near.get().place();
    }
    boolean goesOn = near.isPresent() && accepts(near.get(), stamp, lastAct);
    Draft draft = goesOn ? near.orElseThrow().draft() : drafts.begin(deed);
    if (draft.manager.isEmpty()) {
      draft.manager = place.manager();
    }
    long endMillis = stamp.recordedMillis();
    if (endMillis == 0 && goesOn && near.orElseThrow().endMillis() != 0) {
      endMillis = near.orElseThrow().endMillis() + MAX_OBJECT_MILLIS;
    }
    Lane replaced =
        lanes.put(
            place,
            new Lane(place, draft, stamp, near.map(Lane::firstCut).orElse(cut(stamp)), endMillis));
    if (!goesOn && near.isPresent()) {
      drafts.retire(near.get().draft());
    }
    if (replaced != null && replaced.draft().name != draft.name) {
      drafts.retire(replaced.draft());
    }
    if (lanes.size() > MAX_LANES) {
      lanes.pollFirstEntry();
    }
    return draft;
  }

  /// Takes away the act in which Helm has just created a namespace or definitions, before it wrote
  /// the record of their release.
  Optional<Draft> takeHelmsLead(Deed record) {
    Place place = place(record);
    Optional<Lane> lead =
        lanes.values().stream()
            .filter(lane -> Managers.isHelm(lane.place().manager()))
            .filter(lane -> lane.place().equals(place.of(lane.place().manager())))
            .filter(lane -> isNear(lane, record.stamp()))
            .findFirst();
    lead.ifPresent(lane -> lanes.remove(lane.place()));
    return lead.map(Lane::draft).filter(drafts::isOpen);
  }

  /// No act goes on across a gap or a restore.
  void clear() {
    lanes.clear();
  }

  /// {@return the lane whose writes a deed continues without a pause}
  private Optional<Lane> findNear(Place place, Deed.Stamp stamp, long lastAct) {
    Optional<Lane> own = Optional.ofNullable(lanes.get(place)).filter(lane -> isNear(lane, stamp));
    if (place.sort() != Sort.WRITES) {
      return own;
    }
    Optional<Lane> other =
        place.manager().isEmpty()
            ? lanes.values().stream()
                .filter(lane -> lane.place().of("").equals(place))
                .max(Comparator.comparingLong(lane -> lane.last().revision()))
            : Optional.ofNullable(lanes.get(place.of(""))).filter(_ -> own.isEmpty());
    return other
        .filter(lane -> stamp.isWithin(MAX_GUESSED_PAUSE_MILLIS, lane.last()))
        .filter(lane ->
            stamp.seen().isExact()
                || stamp.revision() - lane.last().revision() <= MAX_GUESSED_PAUSE_REVISIONS)
        .filter(lane -> accepts(lane, stamp, lastAct))
        .or(() -> own);
  }

  /// Without an agent, an encrypted object at the end of a lane must not hide the pause behind it.
  private static boolean isNear(Lane lane, Deed.Stamp stamp) {
    boolean hasRecordedPause =
        !stamp.seen().isExact()
            && lane.endMillis() != 0
            && stamp.recordedMillis() - lane.endMillis() > MAX_PAUSE_MILLIS;
    return !hasRecordedPause
        && stamp.isWithin(
            lane.place().sort() == Sort.PUT_BACK ? MAX_PUT_BACK_PAUSE_MILLIS : MAX_PAUSE_MILLIS,
            lane.last());
  }

  private boolean accepts(Lane lane, Deed.Stamp stamp, long lastAct) {
    return !isCut(lane.firstCut(), lane.last(), stamp)
        && lane.draft().name != lastAct
        && drafts.isOpen(lane.draft());
  }

  /// {@return whether a stream of writes is cut between two of them}
  static boolean isCut(long firstCut, Deed.Stamp last, Deed.Stamp next) {
    return cut(next) > cut(last) && cut(next) >= firstCut + 2;
  }

  static long cut(Deed.Stamp stamp) {
    return stamp.best().byMillis() / CUT_MILLIS;
  }

  private static Place place(Deed deed) {
    ObjectKey object = deed.edit().step().object().orElseThrow();
    Sort sort =
        deed.isPutBack() ? Sort.PUT_BACK : deed.edit().isRemoval() ? Sort.DELETIONS : Sort.WRITES;
    return new Place(
        sort, object.tenant(), sort == Sort.WRITES ? deed.manager() : "", deed.isNoise());
  }
}
