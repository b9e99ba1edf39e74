package io.fireweed.archive.catalog;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/// The listing of a repository, or of a part of it: a [Folder] for each history of each machine.
///
/// @param repository has the link key, if an identity could decrypt that key
/// @param damage the heads and records that could not be read
/// @param headless the folders whose head is lost, damaged or archived, by their paths
/// @param besideFlags the paths of the files [#BESIDE]
/// @param keyFlags the changes of keys, which hold for all clusters of a repository
public record Catalog(
    Repository repository,
    List<Folder> folders,
    List<Damage> damage,
    Map<String, LostHead> headless,
    Set<String> besideFlags,
    KeyFlags keyFlags) {
  /// An empty file in a history's folder: the head of its machine was removed with a later history.
  public static final String ENDED = "ended";

  /// An empty file that is in a history's folder for as long as the head reports a split.
  public static final String SPLIT = "split";

  /// The prefix of an empty file in a history's folder; the id of a restored history follows. The
  /// file says that the old cluster kept running beside the restored cluster.
  public static final String BESIDE = "beside-";

  /// What is known of a head that cannot be read.
  public enum LostHead {
    NOTHING,
    TOLD_OF_SPLIT
  }

  /// A head or record that could not be read.
  ///
  /// @param path of the object or its folder in the store
  public record Damage(String path, String message) {}

  public Catalog {
    folders = List.copyOf(folders);
    damage = List.copyOf(damage);
    headless = Map.copyOf(headless);
    besideFlags = Set.copyOf(besideFlags);
  }

  public Catalog(Repository repository, List<Folder> folders, List<Damage> damage) {
    this(repository, folders, damage, Map.of(), Set.of(), KeyFlags.NONE);
  }

  /// Lists a place, and reads its heads and the records of its histories.
  ///
  /// @param below empty for the whole store, else ending with `/`
  public static Catalog read(Repository repository, String below) throws IOException {
    return read(repository, below, ShortListing.Limits.SKIP_NOTHING);
  }

  /// Lists a place within limits: old chains are listed only if they are among the [NeededChains].
  public static Catalog read(Repository repository, String below, ShortListing.Limits limits)
      throws IOException {
    return NeededChains.addTo(
        CatalogReader.read(repository, below, new ShortListing(repository.store(), limits)));
  }

  /// Lists enough to find the generations and their newest points, at a cost that hardly grows with
  /// the repository's age.
  ///
  /// For a question about the past, go on with [#reaching], [#listedAt] or [#inFull].
  public static Catalog readRecent(Repository repository, String below) throws IOException {
    return read(repository, below, ShortListing.Limits.USUAL);
  }

  /// {@return whether the head that should name a folder cannot be read}
  public boolean hasLostHead(Folder folder) {
    return headless.containsKey(folder.path());
  }

  public boolean hasLostSplitAlarm(Folder folder) {
    return headless.get(folder.path()) == LostHead.TOLD_OF_SPLIT;
  }

  /// {@return a fresh listing of the recent backups of this catalog's cluster}
  public Catalog readAgain() throws IOException {
    return readRecent(repository, "").ofCluster(clusters().stream().findFirst());
  }

  /// {@return whether no folder has an [UnlistedChain]}
  public boolean isFull() {
    return folders.stream().allMatch(folder -> folder.unlisted().isEmpty());
  }

  /// {@return this catalog with all old chains listed}
  public Catalog inFull() throws IOException {
    return withChains(_ -> true);
  }

  /// {@return whether everything from a moment on is listed, and all that tells its revision}
  public boolean reaches(Moment moment) {
    return folders.stream()
        .filter(folder -> !folder.unlisted().isEmpty())
        .allMatch(folder -> folder.unlisted().stream().noneMatch(neededFor(moment, folder)));
  }

  /// {@return this catalog with the chains that a moment may need} A moment in the unlisted past
  /// needs all chains.
  public Catalog reaching(Moment moment) throws IOException {
    if (reaches(moment)) {
      return this;
    }
    if (moment instanceof Moment.AtTime(Instant time)
        && folders.stream()
            .flatMap(folder -> folder.unlisted().stream())
            .allMatch(chain -> chain.next().timeOrEpoch().isBefore(time))) {
      // The chains of the hours before that time usually show that the clocks agreed.
      Catalog longer = withChains(chain -> !chain.endsBefore(moment));
      Catalog enough = longer.withChainsOfEach(folder -> longer.neededFor(moment, folder));
      return enough.reaches(moment) ? enough : enough.inFull();
    }
    return inFull();
  }

  private Predicate<UnlistedChain> neededFor(Moment moment, Folder folder) {
    return moment instanceof Moment.AtTime(Instant time)
        ? UnlistedTimes.neededAt(time, folder, folders)
        : chain -> !chain.endsBefore(moment);
  }

  /// {@return this catalog with the chains of the given time span before its newest backup}
  public Catalog withLast(Duration time) throws IOException {
    Moment start =
        new Moment.AtTime(
            folders.stream()
                .map(Folder::reached)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH)
                .minus(time));
    return withChains(chain -> !chain.endsBefore(start));
  }

  /// {@return the folder with the chains listed that may hold a revision}
  public Folder listedAt(Folder folder, long revision) throws IOException {
    return folder.withChains(repository.store(), chain -> chain.touches(revision));
  }

  /// {@return the generation with all chains listed from a revision on}
  public ClusterGeneration listedFrom(ClusterGeneration generation, long revision)
      throws IOException {
    List<Folder> longer = new ArrayList<>();
    for (Folder folder : generation.folders()) {
      longer.add(folder.withChains(repository.store(), chain -> chain.next().to() >= revision));
    }
    return new ClusterGeneration(longer, generation.knownRevision());
  }

  /// {@return ranges of revisions that together cover the unlisted chains} A caller can list one
  /// after the other with [#listedIn], so that its memory does not grow with the history.
  ///
  /// @param objectCount about how many bases and segments a range has, if no chain is longer
  public List<Span> unlistedParts(long objectCount) {
    List<Span> parts = new ArrayList<>();
    long count = objectCount;
    for (UnlistedChain chain :
        folders.stream()
            .flatMap(folder -> folder.unlisted().stream())
            .sorted(Comparator.comparingLong(one -> one.base().to()))
            .toList()) {
      if (count >= objectCount) {
        parts.add(new Span(chain.base().to(), chain.next().to()));
        count = 0;
      }
      Span part = parts.removeLast();
      parts.add(new Span(part.first(), Math.max(part.last(), chain.next().to())));
      count += chain.next().serial() - chain.base().serial();
    }
    return parts;
  }

  /// {@return this catalog with every machine's chains that may hold any of the revisions}
  public Catalog listedIn(Span revisions) throws IOException {
    return withChains(
        chain -> chain.base().to() <= revisions.last() && revisions.first() <= chain.next().to());
  }

  private Catalog withChains(Predicate<UnlistedChain> isWanted) throws IOException {
    return withChainsOfEach(_ -> isWanted);
  }

  Catalog withChainsOfEach(Function<Folder, Predicate<UnlistedChain>> wanted) throws IOException {
    List<Folder> longer = new ArrayList<>();
    for (Folder folder : folders) {
      longer.add(folder.withChains(repository.store(), wanted.apply(folder)));
    }
    return withFolders(longer);
  }

  Catalog withFolders(List<Folder> others) {
    return new Catalog(repository, others, damage, headless, besideFlags, keyFlags);
  }

  /// {@return this catalog} Fails if it has no backups.
  public Catalog requireAny() {
    if (folders.isEmpty()) {
      throw new NotFoundException(
          Code.BACKUPS_NOT_FOUND,
          repository.store().location() + ": there are no backups here",
          Advice.of("check the location; to make the first: ").run("fireweed backup -c FILE"));
    }
    return this;
  }

  /// {@return this catalog} Fails if the repository is encrypted and the keys cannot seal new
  /// objects.
  public Catalog requireSealable() {
    if (!repository.keys().hasLinkKey()
        && folders.stream()
            .flatMap(folder -> folder.findNewest().stream())
            .anyMatch(ObjectName::isEncrypted)) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          repository.store().location() + " is encrypted, and no keys were given",
          "name the recovery kit with --identity, or a machine's configuration with -c");
    }
    return this;
  }

  /// {@return whether a later history began by contradicting the folder} The folder then once had a
  /// base.
  public boolean isContradicted(Folder folder) {
    return folders.stream()
        .flatMap(other -> other.record().stream())
        .anyMatch(record -> record.contradicts().containsKey(folder.id()));
  }

  /// {@return whether the cluster with this id has a base or a segment here}
  public boolean hasBackupsOf(long clusterId) {
    return folders.stream()
        .filter(folder -> folder.findNewest().isPresent())
        .anyMatch(folder -> folder.findClusterId().equals(Optional.of(clusterId)));
  }

  /// {@return the folders that the operator has not given up} Only their writes can count as lost.
  public List<Folder> wanted() {
    return folders.stream().filter(folder -> !folder.isGivenUp()).toList();
  }

  public List<String> damageMessages() {
    return damage.stream().map(Damage::message).toList();
  }

  public List<String> clusters() {
    return folders.stream().map(Folder::cluster).distinct().sorted().toList();
  }

  /// {@return the part of this catalog that is saved under one cluster name}
  ///
  /// @param name may be left out if the catalog has only one cluster
  public Catalog ofCluster(Optional<String> name) {
    List<String> all = requireAny().clusters();
    List<String> fitting =
        name.filter(all::contains)
            .map(List::of)
            .orElseGet(() ->
                all.stream()
                    .filter(
                        one -> name.isEmpty() || one.isEmpty() || one.equalsIgnoreCase(name.get()))
                    .toList());
    String found = Bytes.ofUtf8(ListText.ofFirst(all)).toString();
    if (fitting.isEmpty()) {
      throw new NotFoundException(
          Code.BACKUPS_NOT_FOUND,
          "%s: there are no backups of the cluster %s, only of %s"
              .formatted(repository.store().location(), Bytes.ofUtf8(name.orElseThrow()), found),
          "if it has no backups yet, make the first; else correct cluster.name, or name one with --cluster");
    }
    if (fitting.size() > 1) {
      throw new RefusedException(
          repository.store().location() + " has backups of several clusters: " + found,
          "name one with --cluster");
    }
    return new Catalog(
        repository,
        folders.stream().filter(folder -> fitting.contains(folder.cluster())).toList(),
        damage.stream()
            .filter(damaged ->
                all.stream()
                    .noneMatch(other ->
                        !fitting.getFirst().startsWith(other + "/")
                            && !fitting.contains(other)
                            && damaged.path().startsWith(other + "/")))
            .toList(),
        headless,
        besideFlags,
        keyFlags);
  }

  /// {@return the restores that were recorded, the oldest first; damaged records are left out}
  ///
  /// Once a cluster has claimed an extract, only the record with its id is listed.
  public SequencedMap<ObjectName, RestoreRecord> restores() throws IOException {
    SequencedMap<ObjectName, RestoreRecord> restores =
        new TreeMap<>(Comparator.comparingLong(ObjectName::serial).thenComparing(ObjectName.ORDER));
    for (Folder folder : folders) {
      for (ObjectName name : folder.all(ObjectKind.RESTORE)) {
        findLabel(folder, name).ifPresent(label -> restores.put(name, RestoreRecord.of(label)));
      }
    }
    List<RestoreRecord> clusters =
        restores.values().stream().filter(one -> !one.isExtract()).toList();
    restores
        .values()
        .removeIf(one -> one.isExtract() && clusters.stream().anyMatch(one::isSameCall));
    return restores;
  }

  /// {@return the records of `fireweed extract`, whether a cluster has claimed them or not}
  public List<RestoreRecord> extracts() throws IOException {
    List<RestoreRecord> extracts = new ArrayList<>();
    for (Folder folder : folders) {
      for (ObjectName name : folder.all(ObjectKind.RESTORE)) {
        findLabel(folder, name)
            .map(RestoreRecord::of)
            .filter(RestoreRecord::isExtract)
            .ifPresent(extracts::add);
      }
    }
    return extracts;
  }

  public long nextRestoreSerial() {
    return folders.stream()
        .flatMap(one -> one.all(ObjectKind.RESTORE).stream())
        .mapToLong(name -> name.serial() + 1)
        .max()
        .orElse(0);
  }

  /// {@return the label of an object that a command can do without, if it can be read}
  public Optional<Label> findLabel(Folder folder, ObjectName name) throws IOException {
    try {
      return canOpen(name) ? Optional.of(repository.label(folder.path(), name)) : Optional.empty();
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      return Optional.empty();
    }
  }

  /// Refuses a chain that the given identity cannot decrypt. Does nothing without an identity.
  ///
  /// A change of recipients causes a new base, so trying the first and last objects is enough.
  public void requireOpens(Folder folder, List<ObjectName> chain) throws IOException {
    for (ObjectName name : chain) {
      try {
        if (name.isEncrypted()
            && canOpen(name)
            && (name.equals(chain.getFirst()) || name.equals(chain.getLast()))) {
          Label _ = repository.label(folder.path(), name);
        }
      } catch (CorruptException | NotFoundException damaged) {
        // Damage is reported when the whole object is read.
      }
    }
  }

  /// {@return where the chain stands at a revision that an object holds, or that a tick follows}
  public Position position(Folder folder, ObjectName name, long revision) throws IOException {
    if (name.to() == revision) {
      return Position.of(repository.label(folder.path(), name));
    }
    if (name.kind() == ObjectKind.TICK && name.from() == revision) {
      return Position.before(repository.label(folder.path(), name));
    }
    try (OpenObject object = repository.open(folder.path(), name)) {
      SegmentReader reader = new SegmentReader(object, repository.keys());
      Position position = reader.readUpTo(revision, _ -> {});
      reader.finish(_ -> {});
      return position;
    }
  }

  /// {@return the position at a revision, from any base or segment of the folder; nothing if all
  /// are damaged or cannot be decrypted}
  ///
  /// @throws UnavailableException if the store fails, since an outage says nothing about the rows
  public Optional<Position> findPosition(Folder folder, long revision) throws IOException {
    for (ObjectName name : listedAt(folder, revision).holders(revision)) {
      try {
        return Optional.of(position(folder, name, revision));
      } catch (UnavailableException ofStore) {
        throw ofStore;
      } catch (Fault unread) {
        // Another object may hold the revision.
      }
    }
    return Optional.empty();
  }

  /// {@return the message for an object that is [Folder#gone]}
  public String toldGone(Folder folder, ObjectName name) {
    return repository.where(folder.path() + name) + ": its machine's head names it, but it is gone";
  }

  boolean canOpen(ObjectName name) {
    return !name.isEncrypted() || repository.keys().hasIdentity();
  }

  /// {@return the folders of the cluster that a restore was made from, including folders begun
  /// since}
  ///
  /// A cluster that was restored with the old token has the old id too, and only its bump tells it
  /// apart.
  public List<Folder> origins(RestoreRecord restore) {
    return folders.stream()
        .filter(folder -> folder.id().equals(restore.history()))
        .limit(1)
        .flatMap(origin -> kin(origin).stream())
        .filter(folder ->
            restore.saw().contains(folder.id())
                || !folder.findClusterId().equals(Optional.of(restore.clusterId()))
                || folder.lastRevision() < restore.startRevision())
        .toList();
  }

  /// {@return the folders with the same cluster id as the given folder, which is among them}
  /// Folders that a record assigns to another cluster are left out.
  public List<Folder> kin(Folder one) {
    return folders.stream()
        .filter(folder ->
            one.findClusterId().isPresent()
                && one.findClusterId().equals(folder.findClusterId())
                && !HistoryComparison.isToldApart(one, folder))
        .toList();
  }

  /// {@return the flag `--history` after a blank, if a revision of a generation needs it} After a
  /// restore without a bump, a revision alone stands for that of the later cluster.
  public String historyFlag(ClusterGeneration generation, long revision) {
    boolean isShared =
        folders.stream()
            .filter(folder ->
                generation.folders().stream().noneMatch(own -> own.id().equals(folder.id())))
            .flatMap(folder -> folder.data().stream())
            .anyMatch(name -> name.from() <= revision && revision <= name.to());
    return isShared ? " --history " + ShellWord.of(generation.id()) : "";
  }

  /// {@return whether records tell apart folders that have one cluster id}
  public boolean hasSeveralClusters(long clusterId) {
    List<Folder> all =
        folders.stream().filter(one -> one.findClusterId().equals(Optional.of(clusterId))).toList();
    return all.stream().anyMatch(one -> kin(one).size() < all.size());
  }
}
