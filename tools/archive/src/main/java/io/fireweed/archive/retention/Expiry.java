package io.fireweed.archive.retention;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ChainIndex;
import io.fireweed.archive.catalog.ComparisonEvidence;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.HumanText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.Names;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.ParallelRequests;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Applies a [Keep] to folders: what it lets go is marked, and deleted by a call a day later.
///
/// A mark alone deletes nothing: the rule must still let go of it then. The chain to a folder's
/// newest revision, the one to its head, whatever a plan names and the [ComparisonEvidence] always
/// stay.
///
/// For a folder that clones of a machine have filled with different rows, nothing expires. Where
/// the rows cannot be decrypted, a chain that nothing goes on from stays if it has several segments
/// of its own, or if a record contradicts its history. With `--identity`, nothing is deleted from a
/// folder that is still written unless that identity opens its newest chain.
public final class Expiry {
  /// Long enough for any restore that began before the mark.
  public static final Duration GRACE = Duration.ofDays(1);

  static final String PLANS = "plans/";
  private static final int MAX_PLAN_BYTES = 16 << 20;

  private final Catalog catalog;
  private final Repository repository;
  private final Instant now;
  private final Window window;
  private final Set<String> planned = new HashSet<>();
  private final List<Pin> pins = new ArrayList<>();
  private final Set<String> gone = new HashSet<>();

  /// What goes.
  public enum Scope {
    OLD_CHAINS,
    HISTORY
  }

  /// What a call does to one folder.
  ///
  /// @param marks the records to write
  /// @param marked what they cover
  /// @param waiting marked before, less than a day ago
  /// @param deleted in an order that leaves no segment without its base
  /// @param relied what must be whole before anything is deleted
  public record Change(
      Folder folder,
      Scope scope,
      List<Label> marks,
      List<ObjectName> marked,
      List<ObjectName> waiting,
      List<ObjectName> deleted,
      List<ObjectName> relied) {
    public Change {
      marks = List.copyOf(marks);
      marked = List.copyOf(marked);
      waiting = List.copyOf(waiting);
      deleted = List.copyOf(deleted);
      relied = List.copyOf(relied);
    }

    private boolean deletesWhatItMarks() {
      return !marks.isEmpty() && marked.isEmpty();
    }

    /// {@return the same without the day between}
    public Change atOnce() {
      return scope == Scope.HISTORY
          ? this
          : new Change(
              folder,
              scope,
              marks,
              List.of(),
              List.of(),
              Stream.of(marked, waiting, deleted)
                  .flatMap(List::stream)
                  .sorted(ObjectName.ORDER.reversed())
                  .toList(),
              relied);
    }
  }

  /// A place in a folder's order.
  record Place(long revision, long serial) {
    static Place of(ObjectName name) {
      return new Place(name.to(), name.serial());
    }

    boolean isAfter(Place other) {
      return revision != other.revision ? revision > other.revision : serial > other.serial;
    }
  }

  /// From one base up to the next that stays.
  public record Stretch(Place first, Place until) {
    /// {@return what an expiry record covers}
    public static Stretch of(ObjectName mark, Label label) {
      return new Stretch(
          new Place(mark.from(), mark.serial()), new Place(mark.to(), label.number("until")));
    }

    public boolean holds(ObjectName name) {
      return !first.isAfter(Place.of(name)) && until.isAfter(Place.of(name));
    }

    Label mark(Instant time) {
      return Label.of(ObjectKind.EXPIRY, first.revision, until.revision, first.serial, time)
          .with("until", until.serial)
          .with(ComparisonEvidence.SPARED, 1);
    }
  }

  /// @param catalog with all folders of a cluster, even if only some of them are to expire
  /// @throws RefusedException if the store's top is not that of the repository, where plans are
  public Expiry(Catalog catalog, Instant now) throws IOException {
    if (!catalog.isFull()) {
      throw new IllegalArgumentException("expiry needs a list of all objects");
    }
    this.catalog = catalog;
    this.repository = catalog.repository();
    this.now = now;
    this.window = new Window(catalog);
    if (catalog.folders().stream().anyMatch(folder -> !folder.path().matches("([^/]+/){3}"))) {
      throw new RefusedException(
          repository.store().location()
              + " is not the top folder of a repository; nothing was deleted",
          Advice.of("name the top of the repository, then folders: ")
              .run("fireweed expire DIR CLUSTER/MACHINE"));
    }
    for (ObjectStore.Entry plan : repository.store().list(PLANS)) {
      // No recovery can follow an archived plan.
      if (plan.tier() == ObjectStore.Tier.ARCHIVED) {
        continue;
      }
      // A dry run has not removed the pins that have ended.
      Optional<Pin> pin = new Pins(repository).findReadable(plan.name());
      if (pin.filter(new PinExpiry(catalog, now)::hasEnded).isPresent()) {
        continue;
      }
      pin.ifPresent(pins::add);
      if (plan.sizeBytes() > MAX_PLAN_BYTES) {
        throw new RefusedException(
            "%s is too large for a recovery plan: it has %s bytes, and the limit is %s"
                .formatted(repository.where(plan.name()), plan.sizeBytes(), MAX_PLAN_BYTES),
            "nothing expires until it is moved out of plans/");
      }
      try (InputStream in = repository.store().open(plan.name())) {
        String where =
            "nothing expires until this file can be read: " + repository.where(plan.name());
        byte[] content = in.readNBytes(MAX_PLAN_BYTES);
        String text =
            isLitter(plan.name())
                ? HumanText.decodeLeniently(content)
                : HumanText.decode(content, where);
        ObjectName.PATTERN.matcher(text).results().forEach(name -> planned.add(name.group()));
      } catch (NotFoundException removed) {
        // Any agent may remove a pin at any time.
        if (repository.store().exists(plan.name())) {
          throw removed;
        }
      }
    }
  }

  public Change plan(Folder folder, Keep keep) throws IOException {
    return planWithWindow(folder, keep.choose(folder.all(ObjectKind.BASE)), keep);
  }

  /// @param folder one of [Retirement#folders]
  public Change planRetired(Folder folder, Retirement retirement, Keep keep) throws IOException {
    Change change = planWithWindow(folder, retirement.keptBases(folder, keep), keep);
    if (!change.deleted().isEmpty()) {
      Folder heir = retirement.heir();
      requireWhole(
          heir, new ChainIndex(heir).findFurthest().map(BackupChain::needed).orElse(List.of()));
    }
    return change;
  }

  private Change planWithWindow(Folder folder, Set<ObjectName> counted, Keep keep)
      throws IOException {
    Set<ObjectName> kept = new HashSet<>(counted);
    kept.addAll(window.keptBases(folder, keep.within()));
    return plan(folder, kept);
  }

  /// @param kept the bases that stay, each with its segments
  public Change plan(Folder folder, Set<ObjectName> kept) throws IOException {
    ChainIndex reach = new ChainIndex(folder);
    List<ObjectName> relied = reach.findFurthest().map(BackupChain::needed).orElse(List.of());
    Set<ObjectName> staying = staying(folder, reach);
    Set<ObjectName> bases = new HashSet<>(kept);
    staying.stream().filter(name -> name.kind() == ObjectKind.BASE).forEach(bases::add);
    Set<ObjectName> evidence = ComparisonEvidence.in(folder, catalog);
    Map<ObjectName, Stretch> marks = new HashMap<>();
    for (ObjectName name : folder.all(ObjectKind.EXPIRY)) {
      catalog.findLabel(folder, name).ifPresent(label -> marks.put(name, Stretch.of(name, label)));
    }
    List<Label> newMarks = new ArrayList<>();
    List<ObjectName> marked = new ArrayList<>();
    List<ObjectName> waiting = new ArrayList<>();
    List<ObjectName> deleted = new ArrayList<>();
    for (Stretch stretch : stretches(folder, bases, marks.values())) {
      int markedBefore = marked.size();
      for (ObjectName name : folder.objects().descendingKeySet()) {
        boolean isNeeded =
            staying.contains(name)
                || evidence.contains(name)
                || (reach.objects().contains(name) && bases.contains(reach.baseOf(name)));
        if (stretch.holds(name)
            && !isNeeded
            && (!name.kind().isRecord() || name.kind() == ObjectKind.HOLE)) {
          List<ObjectName> covering =
              marks.entrySet().stream()
                  .filter(mark -> mark.getValue().holds(name))
                  .map(Map.Entry::getKey)
                  .toList();
          (covering.isEmpty()
                  ? marked
                  : covering.stream().anyMatch(this::isRipe) ? deleted : waiting)
              .add(name);
        }
      }
      if (marked.size() > markedBefore) {
        // A clock that is behind must not shorten the day.
        newMarks.add(stretch.mark(Collections.max(List.of(now, folder.reached()))));
      }
    }
    marks.forEach((name, stretch) -> {
      if (!evidence.contains(name)
          && marks.entrySet().stream()
              .anyMatch(other -> isRipe(other.getKey()) && isWithin(stretch, other.getValue()))) {
        deleted.add(name);
      }
    });
    return new Change(folder, Scope.OLD_CHAINS, newMarks, marked, waiting, deleted, relied);
  }

  private Set<ObjectName> staying(Folder folder, ChainIndex reach) {
    List<BackupChain> routes = new ArrayList<>(reach.findFurthest().stream().toList());
    Set<ObjectName> staying = new HashSet<>(folder.head().map(Head::named).orElse(List.of()));
    staying.stream().filter(reach.objects()::contains).map(reach::chainTo).forEach(routes::add);
    // While members disagree, the newest chain does not restore: the last undisputed one stays.
    folder.witnesses().reversed().stream()
        .filter(name -> name.has(Witness.Verdict.EQUAL) || name.has(Witness.Verdict.ALONE))
        .findFirst()
        .ifPresent(name -> {
          staying.add(name);
          reach.objects().stream()
              .filter(
                  seen -> Place.of(seen).equals(new Place(name.end().revision(), name.serial())))
              .map(reach::chainTo)
              .forEach(routes::add);
        });
    routes.forEach(route -> {
      staying.addAll(route.needed());
      // All chains of an idle cluster meet at one revision.
      route.witnesses().stream()
          .filter(name -> name.serial() >= route.base().serial())
          .forEach(staying::add);
    });
    Set<ObjectName> dating = new HashSet<>();
    pins.forEach(pin -> dating.addAll(PinExpiry.aroundJumps(pin, folder)));
    for (ObjectName name : folder.objects().descendingKeySet()) {
      if ((planned.contains(name.text()) || dating.contains(name))
          && staying.add(name)
          && reach.objects().contains(name)) {
        staying.addAll(reach.chainTo(name).needed());
      }
    }
    return staying;
  }

  /// A stretch takes in what expired before it, so that its mark makes the older ones needless.
  private static List<Stretch> stretches(
      Folder folder, Set<ObjectName> kept, Collection<Stretch> marks) {
    List<Stretch> stretches = new ArrayList<>();
    List<ObjectName> bases = folder.all(ObjectKind.BASE);
    List<Place> starts =
        Stream.concat(bases.stream().map(Place::of), marks.stream().map(Stretch::first)).toList();
    Place before = new Place(0, 0);
    for (ObjectName base : bases.stream().filter(kept::contains).toList()) {
      Place until = Place.of(base);
      Place first = until;
      for (Place start : starts) {
        first = start.isAfter(before) && first.isAfter(start) ? start : first;
      }
      if (until.isAfter(first)) {
        stretches.add(new Stretch(first, until));
      }
      before = until;
    }
    return stretches;
  }

  private static boolean isWithin(Stretch inner, Stretch outer) {
    return !inner.equals(outer)
        && !outer.first.isAfter(inner.first)
        && !inner.until.isAfter(outer.until);
  }

  private boolean isRipe(ObjectName mark) {
    return !now.isBefore(mark.timeOrEpoch().plus(GRACE));
  }

  /// {@return the removal of a whole history, without a day between}
  ///
  /// @throws RefusedException if a plan needs it
  public Change planRemoval(Folder folder) {
    if (folder.objects().keySet().stream().anyMatch(name -> planned.contains(name.text()))) {
      throw keptBy(folder);
    }
    List<ObjectName> all =
        folder.objects().descendingKeySet().stream()
            .sorted(Comparator.comparing(name -> name.kind() == ObjectKind.HISTORY))
            .toList();
    return new Change(folder, Scope.HISTORY, List.of(), List.of(), List.of(), all, List.of());
  }

  private RefusedException keptBy(Folder folder) {
    String refusal = "cannot delete history " + folder.id() + ", because ";
    for (Pin pin : pins) {
      if (pin.objects().stream().anyMatch(folder.objects()::containsKey)) {
        return new RefusedException(
            refusal + "the pin " + Bytes.ofUtf8(pin.name()) + " keeps one of its points",
            Advice.of("if that point is no longer needed: ")
                .run(
                    "fireweed pin REPO --remove %s --cluster %s"
                        .formatted(ShellWord.of(pin.name()), ShellWord.of(pin.cluster()))));
      }
    }
    return new RefusedException(
        refusal + "a recovery plan under " + repository.where(PLANS) + " refers to it",
        Advice.of("delete the older full snapshots, which no plan needs: ")
            .run("fireweed expire REPO " + ShellWord.of(folder.path()) + " --keep-last 1"));
  }

  public void apply(Change change) throws IOException {
    if (!change.marks().isEmpty()
        && !repository.keys().hasLinkKey()
        && change.relied().stream().anyMatch(ObjectName::isEncrypted)) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          repository.store().location()
              + " is encrypted, and recording a deletion needs its link key",
          "add -c FILE, or --identity KIT");
    }

    if (!change.deleted().isEmpty() || !change.marks().isEmpty()) {
      requireOpens(change);
    }
    Deque<Label> unwritten = new ArrayDeque<>(change.marks());
    // A record comes before the deletions that it explains. Without it they look like a loss.
    boolean isFull = tryToRecord(change, unwritten);
    if (!change.deleted().isEmpty()) {
      requireWhole(change.folder(), change.relied());
    }
    List<ObjectName> order = unwritten.isEmpty() ? change.deleted() : orderToMakeRoom(change);
    for (int done = 0; done < order.size(); ) {
      // The same command finds its work again only while an object is left, so all else goes first.
      if (done == order.size() - 1) {
        deleteBesideObjects(change);
      }
      if (!isFull && change.deletesWhatItMarks() && opensStretch(change, order.get(done))) {
        record(change.folder(), unwritten);
      }
      // A store that lacks a record is offered it again after each deletion.
      List<ObjectName> step =
          unwritten.isEmpty() && done < order.size() - 1
              ? DeletionSteps.first(order.subList(done, order.size() - 1))
              : List.of(order.get(done));
      delete(change.folder(), step, done, order.size());
      done += step.size();
      if (change.deletesWhatItMarks()) {
        isFull = tryToRecord(change, unwritten);
      }
    }
    if (order.isEmpty() && change.scope() == Scope.HISTORY) {
      forget(change.folder());
    }
    record(change.folder(), unwritten);
  }

  /// {@return whether a file manager or an editor may have left a file, which is then no text}
  private static boolean isLitter(String path) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    return Names.isOfTheSystem(name) || name.equalsIgnoreCase("Thumbs.db");
  }

  /// Writes records, and removes them from the queue.
  private void record(Folder folder, Deque<Label> unwritten) throws IOException {
    for (; !unwritten.isEmpty(); unwritten.remove()) {
      ObjectName _ = repository.put(folder.path(), unwritten.element());
    }
  }

  /// Lets the deletions go on after a failure if they have earlier records, or if the store may be
  /// full. Not every full store says so: some only fail for the moment.
  ///
  /// @return whether the store has said that it is full
  private boolean tryToRecord(Change change, Deque<Label> unwritten) throws IOException {
    try {
      record(change.folder(), unwritten);
      return false;
    } catch (Fault | IOException failure) {
      boolean isFull =
          failure instanceof Fault fault && fault.code().equals(Optional.of(Code.NOT_ENOUGH_SPACE));
      if (change.deletesWhatItMarks() && !isFull && !(failure instanceof UnavailableException)) {
        throw failure;
      }
      return isFull;
    }
  }

  /// {@return whether an object is the base with which a record begins} Without that base, the same
  /// command cannot plan the record again. So only a full store loses it before it has the record.
  private static boolean opensStretch(Change change, ObjectName name) {
    return name.kind() == ObjectKind.BASE
        && change.marks().stream().anyMatch(mark -> mark.number("serial") == name.serial());
  }

  /// A full store takes the records only after some deletions. The bases go last then, because the
  /// same command plans the same records again for as long as they are there.
  private static List<ObjectName> orderToMakeRoom(Change change) {
    return change.deleted().stream()
        .sorted(
            Comparator.comparing((ObjectName name) -> name.kind() == ObjectKind.BASE)
                .thenComparing(name -> opensStretch(change, name)))
        .toList();
  }

  /// After a wrong recipient, the old chains are all that the operator's kit can restore. A folder
  /// that has ended keeps the keys of its time.
  private void requireOpens(Change change) throws IOException {
    Folder folder = change.folder();
    Instant silent =
        folder.reached().plus(Alarms.silence(folder.head().map(Head::every).orElse(Duration.ZERO)));
    if (catalog.folders().stream()
        .anyMatch(
            other -> other.cluster().equals(folder.cluster()) && other.reached().isAfter(silent))) {
      return;
    }
    try {
      catalog.requireOpens(folder, change.relied());
    } catch (RefusedException otherKeys) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          "expiry has stopped, because this identity cannot decrypt the newest backups: "
              + FailureText.of(otherKeys),
          "name the present recovery kit with --identity; if this is it, correct encryption.recipients on that machine");
    }
  }

  private void requireWhole(Folder folder, List<ObjectName> chain) throws IOException {
    try {
      repository.readBack(folder.path(), chain);
    } catch (CorruptException | NotFoundException damaged) {
      throw new CorruptException(
          Code.BACKUP_DAMAGED,
          "nothing was deleted, because the newest backups are damaged: " + FailureText.of(damaged),
          Advice.of("take a new full snapshot: ").run("fireweed save REPO -c FILE"));
    }
  }

  private void delete(Folder folder, List<ObjectName> step, int doneCount, int allCount)
      throws IOException {
    AtomicInteger deletedCount = new AtomicInteger(doneCount);
    try {
      ParallelRequests.forEach(
          repository.store().requestsAtOnce(),
          step,
          name -> {
            repository.store().delete(folder.path() + name);
            deletedCount.incrementAndGet();
          });
    } catch (Fault | IOException failure) {
      throw new IOException(
          "deleted %d of %d expired objects, then: %s"
              .formatted(deletedCount.get(), allCount, FailureText.of(failure)),
          failure);
    }
  }

  private void deleteBesideObjects(Change change) throws IOException {
    deleteFiles(change);
    if (change.scope() == Scope.HISTORY) {
      forget(change.folder());
    }
  }

  /// A point in the folder of any machine needs the files of every machine.
  private void deleteFiles(Change change) throws IOException {
    change.deleted().forEach(name -> gone.add(change.folder().path() + name));
    List<StoredSet> sets = StoredSet.all(repository, change.folder().path());
    List<ObjectName> staying =
        catalog.folders().stream()
            .filter(folder -> folder.cluster().equals(change.folder().cluster()))
            .flatMap(folder ->
                folder.data().stream().filter(name -> !gone.contains(folder.path() + name)))
            .toList();
    for (StoredSet set :
        change.scope() == Scope.HISTORY ? sets : StoredSet.unneeded(sets, staying)) {
      repository.store().delete(set.path());
    }
  }

  /// The histories that stay must not look as if their head was lost.
  private void forget(Folder removed) throws IOException {
    ObjectStore store = repository.store();
    for (String flag : List.of(Catalog.ENDED, Catalog.SPLIT)) {
      if (store.exists(removed.path() + flag)) {
        store.delete(removed.path() + flag);
      }
    }
    for (String flag : catalog.besideFlags()) {
      if (flag.startsWith(removed.path())) {
        store.delete(flag);
      }
    }
    if (removed.head().isEmpty()) {
      return;
    }
    for (Folder other : catalog.folders()) {
      if (other.headPath().equals(removed.headPath())
          && !other.path().equals(removed.path())
          && !store.list(other.path()).isEmpty()) {
        store.put(other.path() + Catalog.ENDED, Bytes.EMPTY);
      }
    }
    store.delete(removed.headPath());
  }
}
