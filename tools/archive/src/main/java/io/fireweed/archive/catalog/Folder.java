package io.fireweed.archive.catalog;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The listed objects of one history: the backups that one machine has made of one cluster.
///
/// @param path relative to the place that was listed; empty, or ending with `/`
/// @param id taken from the history's record, or else from the path
/// @param objects with their sizes in the store, in [ObjectName#ORDER]
/// @param head the machine's head, if it names this history
/// @param archived the objects that the store lists as not readable now
/// @param acceptances the decisions that keep this history or give it up, the oldest first
/// @param unlisted the old chains whose segments and hashes `objects` lacks, in order
public record Folder(
    String path,
    String id,
    NavigableMap<ObjectName, Long> objects,
    Optional<HistoryRecord> record,
    Optional<Head> head,
    Set<ObjectName> archived,
    List<Acceptance> acceptances,
    List<UnlistedChain> unlisted) {
  /// No label fits into fewer bytes, so a smaller file is probably truncated.
  public static final long SMALLEST_OBJECT_BYTES = 200;

  public Folder {
    objects = Collections.unmodifiableNavigableMap(new TreeMap<>(objects));
    archived = Set.copyOf(archived);
    acceptances = List.copyOf(acceptances);
    unlisted = List.copyOf(unlisted);
  }

  public Folder(
      String path,
      String id,
      NavigableMap<ObjectName, Long> objects,
      Optional<HistoryRecord> record,
      Optional<Head> head) {
    this(path, id, objects, record, head, Set.of(), List.of(), List.of());
  }

  /// {@return the path of the cluster's folder; empty if the listing began in or below that folder}
  public String cluster() {
    return above(above(path)).replaceFirst("/$", "");
  }

  /// {@return the name of the machine's folder; empty if the listing began in or below that folder}
  public String machine() {
    return lastName(above(path));
  }

  /// {@return how messages name this folder: by its machine, or else by its id}
  public String told() {
    return machine().isEmpty()
        ? "history " + Bytes.ofUtf8(id)
        : "machine " + Bytes.ofUtf8(machineTitle());
  }

  /// {@return what messages call the folder's machine} Only its newest folder knows its member.
  public String machineTitle() {
    return MachineTitle.of(machine(), findMember());
  }

  /// {@return the name of the member that the head has found on its machine}
  public Optional<String> findMember() {
    return head.flatMap(own -> own.notes(Head.MEMBER).stream().findFirst());
  }

  /// {@return whether both stand for the same folder or branch, even if they list different
  /// objects}
  boolean isSameAs(Folder other) {
    return path.equals(other.path) && id.equals(other.id);
  }

  public String headPath() {
    return above(path) + Head.NAME;
  }

  static String above(String path) {
    return path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
  }

  static String lastName(String path) {
    return path.substring(above(path).length()).replace("/", "");
  }

  /// {@return the id of the history, which a branch shares}
  public String history() {
    return record.map(HistoryRecord::id).orElse(id);
  }

  public List<ObjectName> all(ObjectKind kind) {
    return objects.keySet().stream().filter(name -> name.kind() == kind).toList();
  }

  /// {@return witnesses and proofs}
  public List<ObjectName> witnesses() {
    return objects.keySet().stream().filter(name -> name.kind().isWitness()).toList();
  }

  /// {@return the bases, segments and ticks whose chain's next witness had another hash}
  public Set<ObjectName> disputed() {
    Set<ObjectName> disputed = new HashSet<>();
    boolean isDisputed = false;
    for (ObjectName name : objects.descendingKeySet()) {
      if (name.kind().isWitness()) {
        isDisputed =
            name.has(Witness.Verdict.OPEN) ? isDisputed : name.has(Witness.Verdict.DIFFERS);
      } else if (isDisputed && (isData(name) || name.kind() == ObjectKind.TICK)) {
        disputed.add(name);
        isDisputed = name.kind() != ObjectKind.BASE;
      }
    }
    return disputed;
  }

  /// {@return bases and segments}
  public List<ObjectName> data() {
    return objects.keySet().stream().filter(Folder::isData).toList();
  }

  private static boolean isData(ObjectName name) {
    return name.kind() == ObjectKind.BASE || name.kind() == ObjectKind.SEGMENT;
  }

  public Optional<ObjectName> findNewest() {
    return objects.descendingKeySet().stream().filter(Folder::isData).findFirst();
  }

  /// {@return the highest revision that was saved here, even if only the head still shows it}
  public long savedRevision() {
    return Math.max(
        findNewest().map(ObjectName::to).orElse(0L), head.map(Head::revision).orElse(0L));
  }

  /// {@return the revision of the history's first base; 0 if it is unknown}
  long firstRevision() {
    return record
        .map(HistoryRecord::revision)
        .or(() ->
            objects.keySet().stream()
                .filter(name ->
                    name.kind() == ObjectKind.HISTORY
                        || (name.kind() == ObjectKind.BASE && name.serial() == 1))
                .map(ObjectName::to)
                .findFirst())
        .orElse(0L);
  }

  /// {@return the objects that show what a revision wrote} Readable objects come first, and among
  /// those the segments with rows.
  ///
  /// For a revision that may be old, ask the folder that [Catalog#listedAt] gives.
  public List<ObjectName> holders(long revision) {
    return data().reversed().stream()
        .filter(name ->
            name.to() == revision
                || (name.kind() == ObjectKind.SEGMENT
                    && name.from() < revision
                    && revision < name.to()))
        .sorted(
            Comparator.comparing(
                    (ObjectName name) -> archived.contains(name) || sizeBytes(List.of(name)) == 0)
                .thenComparing(name -> name.kind() == ObjectKind.BASE)
                .thenComparing(name -> name.from() == name.to()))
        .toList();
  }

  Optional<Head> findHeadAt(long revision) {
    return head.filter(one -> one.revision() == revision);
  }

  /// {@return whether this history's record says that the cluster matched the other folder's head
  /// when this history began}
  boolean vouchesFor(Folder other) {
    return record.filter(own -> own.agrees().contains(other.history())).isPresent();
  }

  /// {@return whether the machine began this history because the cluster contradicted the other
  /// folder}
  boolean follows(Folder other) {
    return record.flatMap(HistoryRecord::parent).equals(Optional.of(other.history()));
  }

  /// {@return whether this folder has no readable head or base} It may still have a segment that
  /// was kept as [ComparisonEvidence].
  boolean isDormant() {
    return head.isEmpty() && archived.containsAll(all(ObjectKind.BASE));
  }

  /// {@return this folder without what is archived}
  public Folder online() {
    return archived.isEmpty() ? this : without(archived::contains);
  }

  /// {@return the highest revision that the cluster is known to have had, including ticks}
  public long lastRevision() {
    return Math.max(
        knownRevision(), all(ObjectKind.TICK).stream().mapToLong(ObjectName::to).max().orElse(0));
  }

  /// {@return the highest revision that the cluster is known to have had, ignoring ticks}
  ///
  /// Ticks do not decide which generation a folder belongs to, or whether it has ended. A tick that
  /// arrives after a restore therefore does not revive the old history.
  public long knownRevision() {
    long named =
        objects.keySet().stream()
            .mapToLong(name ->
                name.kind() == ObjectKind.RESTORE || name.kind() == ObjectKind.TICK ? 0 : name.to())
            .max()
            .orElse(0);
    return Math.max(named, head.map(Head::seenRevision).orElse(0L));
  }

  /// {@return the time up to which this folder has every write}
  public Instant reached() {
    return head.map(Head::reached)
        .orElseGet(() ->
            data().reversed().stream()
                .flatMap(name -> name.time().stream())
                .findFirst()
                .orElse(Instant.EPOCH));
  }

  public Optional<Long> findClusterId() {
    return record.map(HistoryRecord::clusterId).or(() -> head.map(Head::clusterId));
  }

  /// {@return the objects that the head names and the listing lacks}
  public List<ObjectName> gone() {
    return head.stream()
        .flatMap(one -> one.named().stream())
        .filter(name -> !objects.containsKey(name))
        .toList();
  }

  /// Rejects an object whose label names another history. A base has no link to an earlier object
  /// that would show this.
  public void requireOwn(Label base, String where) {
    Optional<String> other = base.find("history").filter(found -> !found.equals(history()));
    if (other.isPresent() && (record.isPresent() || head.isPresent())) {
      throw new CorruptException(
          where + ": history expected " + history() + ", found " + Bytes.ofUtf8(other.get()));
    }
  }

  public long sizeBytes() {
    return objects.values().stream().mapToLong(Long::longValue).sum();
  }

  public long sizeBytes(Collection<ObjectName> some) {
    return some.stream().mapToLong(name -> objects.getOrDefault(name, 0L)).sum();
  }

  /// {@return this folder as if some objects were not there}
  public Folder without(Predicate<ObjectName> left) {
    NavigableMap<ObjectName, Long> rest = new TreeMap<>(objects);
    rest.keySet().removeIf(left);
    return new Folder(path, id, rest, record, head, archived, acceptances, unlisted);
  }

  /// {@return this folder with the wanted ones of its unlisted chains listed} Objects that were
  /// stored since the first listing are not added.
  public Folder withChains(ObjectStore store, Predicate<UnlistedChain> isWanted)
      throws IOException {
    List<UnlistedChain> rest = unlisted.stream().filter(isWanted.negate()).toList();
    return rest.size() == unlisted.size()
        ? this
        : withListed(
            new SkippedNames(rest).listOthers(store, path), new SkippedNames(unlisted)::has, rest);
  }

  Folder withListed(
      List<ObjectStore.Entry> entries, Predicate<ObjectName> isAdded, List<UnlistedChain> rest) {
    NavigableMap<ObjectName, Long> all = new TreeMap<>(objects);
    Set<ObjectName> allArchived = new HashSet<>(archived);
    for (ObjectStore.Entry entry : entries) {
      Optional<ObjectName> name =
          ObjectName.parse(entry.name().substring(path.length())).filter(isAdded);
      name.ifPresent(one -> all.put(one, entry.sizeBytes()));
      if (entry.tier() == ObjectStore.Tier.ARCHIVED) {
        name.ifPresent(allArchived::add);
      }
    }
    return new Folder(path, id, all, record, head, allArchived, acceptances, rest);
  }

  Folder with(Acceptance later) {
    return new Folder(
        path,
        id,
        objects,
        record,
        head,
        archived,
        Stream.concat(acceptances.stream(), Stream.of(later)).toList(),
        unlisted);
  }

  /// {@return whether the operator has accepted another cluster, and this folder has had no backup
  /// since}
  public boolean isGivenUp() {
    return !acceptances.isEmpty()
        && Optional.ofNullable(acceptances.getLast().givenUp().get(history()))
            .filter(end -> end.stillHolds(this))
            .isPresent();
  }

  /// {@return whether the operator's last decision about this folder keeps it}
  public boolean isAccepted() {
    return !acceptances.isEmpty() && acceptances.getLast().keeps(this);
  }

  /// {@return whether the operator has given up this folder in favour of the other folder's
  /// cluster}
  boolean isGivenUpFor(Folder other) {
    return isGivenUp() && acceptances.getLast().keeps(other);
  }
}
