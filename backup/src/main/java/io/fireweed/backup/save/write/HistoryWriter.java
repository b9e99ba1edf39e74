package io.fireweed.backup.save.write;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ChainIndex;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.health.StaleUsersCheck;
import io.fireweed.archive.object.EarlyCompression;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.PackedObject;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.archive.object.StoredObject;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.LastWrites;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.archive.tick.OwnTicks;
import io.fireweed.backup.check.continuity.SavedUsers;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberHashCheck;
import io.fireweed.backup.fetch.watch.SnapshotNeeded;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import io.fireweed.store.ObjectStore;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/// Writes one machine's folder in the order of `docs/internals/repository.md`, and keeps its head.
///
/// A machine that was set back has an old head in its work directory. The store's head is taken if
/// it is of the same history, and has saved or seen more. Without such a head, an object beyond the
/// machine's head begins a new history. That contradicts the old one if the cluster is behind the
/// folder, or if its rows do not give the link of the furthest segment. An agent makes the same
/// check before it stores its spool.
public final class HistoryWriter {
  private static final long SEGMENT_BYTES = 64L << 20;
  private static final String ADOPTED = "adopted";
  private static final String CLONE =
      "the head in the store is of another history; a clone of this machine may have its id";

  private final Repository repository;
  private final OwnTicks ticks;
  private final Place place;
  private final String machinePath;
  private final Workspace workspace;
  private final InstantSource clock;
  private final List<StoredObject> stored = new ArrayList<>();
  private Optional<Head> head = Optional.empty();

  /// Whether the head was taken from the store, where a clone with this machine's id writes too.
  private boolean isHeadAdopted;

  /// Whether the history is ahead of the work directory, as after a rollback of this machine.
  private boolean isSetBack;

  /// This machine's last head, if its history is gone from the repository.
  private Optional<Head> removed = Optional.empty();

  /// The store's head that is used instead of the removed one.
  private Optional<Head> standIn = Optional.empty();

  /// The segments that wait until the base which they need has been uploaded.
  private Optional<List<PackedObject>> held = Optional.empty();

  /// Whether the last head that was to be stored has been.
  private boolean isPublished;

  /// Whether the store has answered that there is no head to go on from.
  private boolean isFirst;

  /// Receives a note if a head about to be replaced is not of [#knownHistories]. Empty if that
  /// check is off.
  private Optional<Consumer<String>> cloneNotes = Optional.empty();

  /// The histories of all heads that this writer has read or written.
  private final Set<String> knownHistories = new HashSet<>();

  /// The revision up to which segments are saved, and the metadata that goes into them.
  ///
  /// @param time when the cluster stood at `revision`; the epoch if that is not known
  /// @param compactRevision asked after rows were read: a compaction at a revision takes its
  ///     deletions from a watch of 3.4, without a word
  public record Goal(
      LinearizableRead now,
      long revision,
      Instant time,
      SurroundingsSource surroundings,
      LongSupplier compactRevision,
      Notes notes) {}

  /// What is noted of rows on their way into a segment.
  public interface Notes {
    void take(Row row);

    /// {@return when they were written, as far as that was watched}
    RevisionTimes times();
  }

  /// Gives the surroundings of a segment, once its rows are known.
  @FunctionalInterface
  public interface SurroundingsSource {
    /// @param leases those that keys of the segment hang on
    Surroundings of(Set<Long> leases) throws IOException;
  }

  /// Where it writes.
  public enum Place {
    STORE,
    SPOOL
  }

  /// The cluster has other rows than a tick, which was reported as stored.
  public static final class TickMismatch extends RuntimeException {
    private static final long serialVersionUID = 1;

    public final long revision;

    TickMismatch(long revision) {
      this.revision = revision;
    }
  }

  public HistoryWriter(
      OwnTicks ticks, String machinePath, Workspace workspace, InstantSource clock, Place place) {
    this.repository = ticks.repository();
    this.ticks = ticks;
    this.place = place;
    this.machinePath = machinePath;
    this.workspace = workspace;
    this.clock = clock;
  }

  /// Loads the head that this machine wrote last, or the store's head if that is further.
  ///
  /// @return whether the work directory is behind the store, as when its machine was set back
  public boolean resume(Consumer<String> notes) throws IOException {
    List<Head> heads = new ArrayList<>();
    try {
      workspace
          .find(Head.NAME)
          .map(bytes -> Head.of(Label.decode(bytes, Head.NAME, repository.keys(), Head.NAME)))
          .ifPresent(heads::add);
    } catch (RefusedException otherKeys) {
      notes.accept("the repository was made anew, with other keys");
    }
    List<Head> kept = List.copyOf(heads);
    try {
      repository.findLabel(machinePath + Head.NAME, Head.NAME).map(Head::of).ifPresent(heads::add);
    } catch (CorruptException damaged) {
      notes.accept(FailureText.of(damaged) + "; it is written anew");
    }
    heads.forEach(one -> knownHistories.add(one.history()));
    boolean isOfOneHistory =
        heads.size() == 2 && heads.getFirst().history().equals(heads.getLast().history());
    if (isOfOneHistory) {
      heads.remove(isFurther(heads.getLast(), heads.getFirst()) ? 0 : 1);
    } else if (heads.size() == 2) {
      notes.accept(CLONE);
    }
    ObjectStore store = repository.store();
    for (Head found : heads) {
      Head one = !isOfOneHistory && kept.contains(found) ? checkedAgainstFolder(found) : found;
      String path = machinePath + one.history() + "/";
      boolean isForeign = kept.stream().noneMatch(own -> own.newest().equals(one.newest()));
      isSetBack = (isOfOneHistory && isForeign) || one.findPassedBy().isPresent();
      // A run that fails keeps that head too, so the work directory has to remember.
      if (isForeign) {
        workspace.keep(ADOPTED, Bytes.ofUtf8(one.history()));
      }
      standIn = removed.map(_ -> one);
      isHeadAdopted = workspace.find(ADOPTED).equals(Optional.of(Bytes.ofUtf8(one.history())));
      if (store.exists(path + one.base())
          && (one.newest().equals(one.base()) || store.exists(path + one.newest()))) {
        head = Optional.of(one);
        return isSetBack;
      }
      if (!ShortListing.isEmpty(store, path)) {
        head = Optional.of(one.wantingBase("objects that the head names are gone"));
        return isSetBack;
      }
      notes.accept("history " + one.history() + " is gone from the repository");
      removed = removed.or(() -> Optional.of(one));
    }
    head = Optional.empty();
    isFirst = true;
    return false;
  }

  /// A run that saves nothing may still have seen more.
  private static boolean isFurther(Head stored, Head kept) {
    int order = ObjectName.ORDER.compare(stored.newest(), kept.newest());
    return order != 0
        ? order > 0
        : stored.seenRevision() > kept.seenRevision()
            || (stored.isSplit() && stored.written().isAfter(kept.written()));
  }

  /// Without a head of that history in the store, only its folder tells how far it went.
  private Head checkedAgainstFolder(Head kept) throws IOException {
    List<ObjectName> beyond =
        listed(kept).keySet().stream()
            .filter(name -> name.kind() == ObjectKind.BASE || name.kind() == ObjectKind.SEGMENT)
            .filter(name -> name.to() > kept.revision())
            .toList();
    // The links of the furthest that goes on from the head can be computed without an identity.
    Set<ObjectName.Joint> joints = new HashSet<>(Set.of(kept.newest().end()));
    Optional<ObjectName> furthest =
        beyond.stream().filter(name -> name.kind() == ObjectKind.BASE).findFirst();
    for (ObjectName name : beyond) {
      if (name.kind() == ObjectKind.SEGMENT && joints.contains(name.start())) {
        joints.add(name.end());
        furthest = Optional.of(name);
      }
    }
    return furthest.map(kept::passedBy).orElse(kept);
  }

  /// {@return the objects of a head's history, at least from its base on}
  private NavigableMap<ObjectName, Long> listed(Head of) throws IOException {
    Moment base = new Moment.AtRevision(of.base().to());
    return new TreeMap<>(
        ShortListing.ofFolder(repository.store(), machinePath + of.history() + "/")
            .withChains(repository.store(), chain -> !chain.endsBefore(base))
            .objects());
  }

  /// Has the store's head read again before it is replaced, since a clone may write it amid a step.
  ///
  /// The write is not conditional, so a clone that writes just after the read shows only in a
  /// listing.
  public void watchForClones(Consumer<String> notes) {
    cloneNotes = Optional.of(notes);
  }

  private void lookForClone() {
    knownHistories.add(head().history());
    try {
      if (cloneNotes.isPresent()
          && repository
              .findLabel(machinePath + Head.NAME, Head.NAME)
              .map(Head::of)
              .filter(other -> knownHistories.add(other.history()))
              .isPresent()) {
        cloneNotes.get().accept(CLONE);
      }
    } catch (Fault | IOException unread) {
      // The head matters more, and its write shows a store that fails.
    }
  }

  /// Goes on from a head without asking the store.
  public void continueFrom(Head last) {
    head = Optional.of(last);
  }

  /// {@return whether the store lists a base and every segment from it to the head}
  public boolean isUnbroken() throws IOException {
    return reach().findBase(head().newest().end()).isPresent();
  }

  private ChainIndex reach() throws IOException {
    NavigableMap<ObjectName, Long> objects = listed(head());
    objects.put(head().newest(), 0L);
    objects.put(head().base(), 0L);
    return new ChainIndex(new Folder(path(), head().history(), objects, Optional.empty(), head));
  }

  public Optional<Head> findHead() {
    return head;
  }

  public boolean isPublished() {
    return isPublished;
  }

  /// {@return whether the store has not even taken the head that tells of a failure}
  public boolean isStoreAway() {
    return !isPublished && !(isFirst && head.isEmpty());
  }

  /// {@return whether the head names a base that is not stored yet}
  public boolean isAwaitingBase() {
    return held.isPresent();
  }

  public boolean isHeadAdopted() {
    return isHeadAdopted;
  }

  /// Notes that this machine has saved the cluster of its head.
  public void confirmHead() throws IOException {
    if (isHeadAdopted) {
      workspace.keep(ADOPTED, Bytes.EMPTY);
    }
  }

  /// {@return whether it has met the heads of several histories, as a clone of this machine writes}
  public boolean hasMetOtherHead() {
    return knownHistories.size() > 1;
  }

  public boolean isSetBack() {
    return isSetBack;
  }

  public Optional<Head> findRemoved() {
    return removed;
  }

  public Head head() {
    return head.orElseThrow();
  }

  public void change(UnaryOperator<Head> change) {
    head = head.map(change);
  }

  public List<StoredObject> stored() {
    return List.copyOf(stored);
  }

  /// Stores the head, if there is one.
  public void publish(String failure) throws IOException {
    if (head.isPresent() && held.isEmpty()) {
      change(last -> last.needingBase(BaseFreshness.alarms(last), clock.instant()));
      Bytes bytes = head().label(clock.instant(), failure).encode(repository.keys());
      isPublished = false;
      try {
        // Until a run has saved a cluster, the kept head is all that tells of the lost history.
        if (place == Place.STORE
            && !standIn.map(Head::reached).equals(Optional.of(head().reached()))) {
          workspace.keep(Head.NAME, bytes);
        }
      } finally {
        lookForClone();
        repository.store().put(machinePath + Head.NAME, bytes);
        isPublished = true;
      }
    }
  }

  /// Stores a marker of a split, so that losing the head does not end the alarm. The marker is
  /// written in every run, so that no lifecycle rule of a bucket expires it.
  ///
  /// @param earlier the head that had the flag, if it told of a split
  public void flagSplit(Optional<Head> earlier) {
    try {
      if (head().isSplit()) {
        repository.store().put(path() + Catalog.SPLIT, Bytes.EMPTY);
      } else if (earlier.filter(Head::isSplit).isPresent()) {
        repository.store().delete(machinePath + earlier.get().history() + "/" + Catalog.SPLIT);
      }
    } catch (Fault | IOException refused) {
      // The head comes next and matters more. A flag that stays counts only without a head.
    }
  }

  /// Stores the revisions after the head's, up to the goal.
  ///
  /// @throws Overtaken if the source cannot give them all
  /// @throws TickMismatch if they are not those of the ticks
  public void saveSegments(RowSource source, Goal goal) throws IOException {
    do {
      saveSegment(source, goal);
      if (head().revision() < goal.revision()) {
        publish("");
      }
    } while (head().revision() < goal.revision());
  }

  private void saveSegment(RowSource source, Goal goal) throws IOException {
    Position before = head().position();
    Chain chain = new Chain(repository.keys(), before.revision(), before.link());
    Optional<ObjectName> tick = ticks.findBeyond(head(), goal.revision());
    boolean isLinked = tick.filter(last -> ticks.leadTo(last, head())).isPresent();
    try (RowLedger piece = new RowLedger();
        DiskFile spool = workspace.fresh("rows")) {
      try (DataOutputStream out =
          new DataOutputStream(
              new BufferedOutputStream(Files.newOutputStream(spool.path()), 1 << 16))) {
        RowSource.Sink sink =
            row -> {
              row.writeTo(out);
              piece.add(row);
              goal.notes().take(row);
            };
        while (chain.revision() < goal.revision() && out.size() < SEGMENT_BYTES) {
          if (!chain.extend(source, sink)) {
            throw new SnapshotNeeded(
                "revision " + (chain.revision() + 1) + " had no event, as after a revision bump");
          }
          if (tick.isPresent()
              && tick.get().to() == chain.revision()
              && (tick.get().contradicts(chain.position().tip())
                  || (isLinked && !chain.link().toHex().startsWith(tick.get().end().link())))) {
            throw new TickMismatch(chain.revision());
          }
        }
      }
      long compacted = goal.compactRevision().getAsLong();
      if (compacted > before.revision()) {
        throw SnapshotNeeded.by(compacted, before.revision());
      }
      Position after = piece.rowCount() == 0 ? before : chain.position();
      Surroundings surroundings =
          goal.surroundings().of(piece.leases(after.revision())).upTo(after.revision());
      Label label =
          goal.notes()
              .times()
              .into(segmentLabel(before, after, goal))
              .with("content", surroundings.digest())
              .with("bytes", spool.size());
      if (piece.rowCount() > 0) {
        workspace.extendLedger(before.link(), piece, after.link());
      }
      try (InputStream body =
          SegmentReader.body(surroundings, Files.newInputStream(spool.path()))) {
        ObjectName name = put(label, body);
        change(
            last ->
                last.after(name, label)
                    .withTips(chain.tips())
                    .withSurroundings(label.bytes("content")));
        if (repository.keys().hasRecipient() && piece.rowCount() > 0) {
          change(
              LastWrites.of(repository.keys(), piece, before.revision(), after.revision())::into);
        }
        if (held.isEmpty()) {
          ticks.cover(head().history(), name);
        }
      }
    }
  }

  private Label segmentLabel(Position before, Position after, Goal goal) {
    AnsweringMember member = goal.now().member();
    StatusResponse first = goal.now().status();
    StatusResponse last = member.status();
    Optional<Long> keys =
        member.isSmall() ? member.findKeyCount(after.revision()) : Optional.empty();
    return after
        .into(
            Label.of(
                    ObjectKind.SEGMENT,
                    before.revision(),
                    after.revision(),
                    nextSerial(),
                    after.revision() == goal.revision() ? goal.time() : Instant.EPOCH)
                .with("link-before", before.link()))
        .with("member", member.id())
        .with("term-before", first.getRaftTerm())
        .with("index-before", first.getRaftAppliedIndex())
        .with("term", last.getRaftTerm())
        .with("index", last.getRaftAppliedIndex())
        .with(StaleUsersCheck.RUN_BEFORE, head().reached())
        .with("accounts", head().accounts())
        .with(
            "accounts-seen",
            after.revision() < goal.now().revision()
                ? head().accountsSaved()
                : head().accountsSeen())
        .withAll("keys", keys.stream().map(String::valueOf).toList());
  }

  /// Records why the revisions between the head's and `next` cannot be saved.
  public void saveHole(long next, String cause) throws IOException {
    ObjectName _ =
        repository.put(
            path(),
            Label.of(
                    ObjectKind.HOLE,
                    head().revision(),
                    next,
                    head().newest().serial(),
                    clock.instant())
                .with("cause", cause));
  }

  /// A base to store.
  ///
  /// @param early has compressed the snapshot while it arrived
  /// @param begun if it is the first of a new history
  /// @param settling further changes of the head that take effect with this base
  public record Base(
      Label label,
      Path snapshot,
      Optional<EarlyCompression> early,
      Optional<HistoryRecord> begun,
      UnaryOperator<Head> settling) {}

  /// Stores a base and reads it back. The stored head names it only then.
  public void saveBase(Base base, SlowStoreWork slow) throws IOException {
    Optional<Head> before = head;
    Head start =
        base.begun()
            .map(record -> Head.begin(record.id(), record.clusterId()))
            .map(
                first ->
                    first.withNotes(
                        Head.REMOVED_ADDRESS,
                        before.map(last -> last.notes(Head.REMOVED_ADDRESS)).orElse(List.of())))
            .orElseGet(this::head);
    String path = machinePath + start.history() + "/";
    Label label =
        base.label()
            .with("history", start.history())
            .with("serial", base.begun().isPresent() ? 1 : nextSerial());
    try (PackedObject packed =
        PackedObject.ofBase(
            label, base.snapshot(), base.early(), repository.keys(), workspace.scratch())) {
      Head after = base.settling().apply(start.after(packed.name(), label));
      Optional<Label> record =
          base.begun()
              .map(
                  begun ->
                      begun
                          .label()
                          .withAll(
                              "parent-newest",
                              before.stream().map(last -> last.newest().text()).toList()));
      Callable<StoredObject> upload = () -> upload(path, record, packed);
      if (record.isEmpty()
          && start.position().equals(after.position())
          && start.accounts().equals(after.accounts())
          && start.accountsSeen().equals(after.accountsSeen())
          && start.findBaseWanted().isEmpty()) {
        // The old base serves until the new one is there. The next segment shares its serial, so
        // that none is missed if it never arrives.
        stored.add(slow.await(upload));
        change(
            last ->
                last.newest().equals(start.newest())
                    ? base.settling().apply(last.after(packed.name(), label))
                    : last.withBase(packed.name(), label));
      } else {
        holdingSegments(after, upload, slow);
      }
    }
  }

  private StoredObject upload(String path, Optional<Label> record, PackedObject base)
      throws IOException {
    ObjectStore store = repository.store();
    Optional<ObjectName> recorded =
        record.isPresent() ? Optional.of(repository.put(path, record.get())) : Optional.empty();
    try {
      StoredObject object = base.putInto(store, path);
      base.requireStoredIn(repository, path);
      return object;
    } catch (Fault | IOException failure) {
      // Otherwise each run that fails here would leave an empty history behind.
      try {
        if (recorded.isPresent() && !store.exists(path + base.name())) {
          store.delete(path + recorded.get());
        }
      } catch (Fault | IOException also) {
        failure.addSuppressed(also);
      }
      throw failure;
    }
  }

  private void holdingSegments(Head after, Callable<StoredObject> upload, SlowStoreWork slow)
      throws IOException {
    List<PackedObject> segments = new ArrayList<>();
    Optional<Head> safe = head;
    head = Optional.of(after);
    held = Optional.of(segments);
    try {
      stored.add(slow.await(upload));
      safe = Optional.of(after);
      for (PackedObject segment : segments) {
        try (segment) {
          stored.add(segment.putInto(repository.store(), path()));
          if (segment.name().kind() == ObjectKind.SEGMENT) {
            ticks.cover(head().history(), segment.name());
          }
        }
      }
      safe = head;
    } finally {
      head = safe;
      held = Optional.empty();
    }
  }

  /// Stores a witness, unless the last one says the same of an idle cluster.
  ///
  /// @param of the object at whose end it was taken
  public void saveWitness(MemberHashCheck hashCheck, ObjectName of, Bytes link) throws IOException {
    Optional<ObjectName> same =
        head().named().stream()
            .filter(
                last ->
                    last.has(hashCheck.verdict())
                        && !last.has(Witness.Verdict.OPEN)
                        && last.end().equals(of.end())
                        && last.from() == hashCheck.witness().compactRevision())
            .findFirst();
    if (same.isEmpty() || !repository.store().exists(path() + same.get())) {
      ObjectName name =
          put(
              hashCheck.witness().label(link, hashCheck.verdict(), of.serial(), clock.instant()),
              InputStream.nullInputStream());
      change(last -> last.withWitness(name));
    }
  }

  /// Stores a proof, if a segment between the base and the head holds its revision.
  public void saveProof(MemberHashCheck hashCheck) throws IOException {
    long revision = hashCheck.witness().revision();
    Optional<ObjectName> segment =
        reach().find(head().newest().end()).stream()
            .flatMap(route -> route.segments().stream())
            .filter(name -> name.from() < revision && revision <= name.to())
            .findFirst();
    if (segment.isPresent()) {
      // The age of the proven point is that of its revision, however late the proof comes.
      Instant time = segment.get().time().orElseGet(() -> head().base().timeOrEpoch());
      ObjectName name =
          put(
              hashCheck.witness().proofLabel(segment.get(), hashCheck.verdict(), time),
              InputStream.nullInputStream());
      change(last -> last.withProof(name, clock.instant()));
    }
  }

  /// Stores the HashKV that the saved rows have at the head after a compaction.
  public void saveChecksum(long compactRevision, int hash) throws IOException {
    ObjectName _ =
        put(
            new Witness(0, head().revision(), compactRevision, hash)
                .checksumLabel(head().position().link(), head().newest().serial(), clock.instant()),
            InputStream.nullInputStream());
  }

  private ObjectName put(Label label, InputStream body) throws IOException {
    if (held.isPresent()) {
      Room.require(
          workspace.scratch(),
          SEGMENT_BYTES,
          "segments that wait for their base",
          "free some, or name another disk as backup.work-dir");
      held.get().add(PackedObject.of(label, body, repository.keys(), workspace.scratch()));
      return held.get().getLast().name();
    }
    stored.add(repository.put(path(), label, body, workspace.scratch()));
    return stored.getLast().name();
  }

  private long nextSerial() {
    return head().newest().serial() + 1;
  }

  public SavedUsers savedUsers() {
    return new SavedUsers(
        Optional.of(new SavedUsers.Stored(repository, path())), Optional.of(workspace.root()));
  }

  private String path() {
    return machinePath + head().history() + "/";
  }
}
