package io.fireweed.archive.retention;

import io.fireweed.archive.catalog.Acceptance;
import io.fireweed.archive.catalog.Acceptances;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ComparisonEvidence;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.NamedOutput;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes again what is needed longer than its age suggests, byte for byte under the same name, so
/// that a bucket's rule that goes by age does not take it.
///
/// That is the mark, the `history` and `restore` records of the cluster's folders that still have
/// backups, the [ComparisonEvidence] of old folders, each [Acceptance], the changes of keys, and
/// the steps of plans that the guard reads. Records are also copied to the machine, and put back
/// from there when they are lost. Plans are not: an operator may delete them.
///
/// A call costs one small read, and once a day a list of the cluster's folder and of the plans.
public final class Renewal {
  private static final Duration EVERY = Duration.ofDays(1);

  /// While the machine's own record stays missing, or the store fails.
  private static final Duration RETRY = Duration.ofMinutes(10);

  private static final int MAX_RECORD_BYTES = 1 << 20;

  /// Its lines: the history, the name of its record or nothing, and the time of the last round.
  private static final String LAST_ROUND = "last-round";

  /// The files of `docs/internals/recovery-protocol.md`, but for the steps that only a running
  /// recovery needs. The group is what the names of one plan begin with.
  private static final Pattern LASTING_STEP =
      Pattern.compile("(" + Expiry.PLANS + "plan-[0-9a-f]+-)(?!(?:report|down)\\.)[^/]+\\.txt");

  private final Repository repository;
  private final ObjectStore store;
  private final Path copies;
  private final Instant now;
  private final Disk disk = LocalDisk.allowingShares();
  private final List<String> notes = new ArrayList<>();

  /// @param copies a directory of its own, which may be lost
  public Renewal(Repository repository, Path copies, Instant now) {
    this.repository = repository;
    this.store = repository.store();
    this.copies = copies;
    this.now = now;
  }

  /// Renews what is due. It never fails. {@return what an operator should know}
  ///
  /// @param folder of the history that this machine saves to, as `cluster/machine/history/`
  public List<String> run(String folder) {
    try {
      if (isDue(folder)) {
        disk.createDirectories(copies);
        remember(folder, "");
        round(folder);
      }
    } catch (Fault | IOException failure) {
      notes.add(
          "old records were not written again; a later run tries: " + FailureText.of(failure));
    }
    return List.copyOf(notes);
  }

  private boolean isDue(String folder) throws IOException {
    List<String> last = findCopy(LAST_ROUND).flatMap(Bytes::findUtf8).orElse("").lines().toList();
    if (last.size() != 3 || !last.getFirst().equals(folder) || !last.get(2).matches("\\d{1,18}")) {
      return true;
    }
    Duration age = Duration.between(Instant.ofEpochMilli(Long.parseLong(last.get(2))), now).abs();
    Optional<ObjectName> record = ObjectName.parse(last.get(1));
    return record.isEmpty()
        ? age.compareTo(RETRY) >= 0
        : age.compareTo(EVERY) >= 0 || findStored(folder, record.get()).isEmpty();
  }

  private void remember(String folder, String record) throws IOException {
    keep(LAST_ROUND, Bytes.ofUtf8(folder + "\n" + record + "\n" + now.toEpochMilli() + "\n"));
  }

  private void round(String own) throws IOException {
    Catalog catalog = Catalog.readRecent(repository, own.substring(0, own.indexOf('/') + 1));
    List<Path> copied = disk.list(copies);
    Set<Path> needed = new HashSet<>(Set.of(copies.resolve(LAST_ROUND)));
    String ownRecord = "";
    for (Folder folder : catalog.folders()) {
      // What is removed on purpose has neither, and stays removed.
      if (folder.head().isPresent() || folder.findNewest().isPresent()) {
        for (ObjectName name : records(folder, copied)) {
          needed.add(copies.resolve(copyName(folder, name)));
          if (renewRecord(folder, name)
              && folder.path().equals(own)
              && name.kind() == ObjectKind.HISTORY) {
            ownRecord = name.text();
          }
        }
        renewEvidence(folder, catalog);
      }
    }
    for (Path copy : copied) {
      if (!needed.contains(copy)) {
        disk.deleteTree(copy);
      }
    }
    renewMark();
    for (String flag : catalog.keyFlags().paths()) {
      store.put(flag, Bytes.EMPTY);
    }
    renewPlans();
    renewAcceptances(own.substring(0, own.indexOf('/')));
    remember(own, ownRecord);
  }

  /// {@return those that are listed, and those that were}
  private static Set<ObjectName> records(Folder folder, List<Path> copied) {
    Set<ObjectName> records = new TreeSet<>(ObjectName.ORDER);
    records.addAll(folder.all(ObjectKind.HISTORY));
    records.addAll(folder.all(ObjectKind.RESTORE));
    String prefix = copyPrefix(folder);
    copied.stream()
        .map(copy -> String.valueOf(copy.getFileName()))
        .filter(name -> name.startsWith(prefix))
        .flatMap(name -> ObjectName.parse(name.substring(prefix.length())).stream())
        .forEach(records::add);
    return records;
  }

  /// {@return whether the store has it now}
  private boolean renewRecord(Folder folder, ObjectName name) throws IOException {
    Optional<Bytes> stored = findStored(folder.path(), name);
    Optional<Bytes> copy = findCopy(copyName(folder, name)).filter(name::isOf);
    if (stored.isPresent()) {
      if (copy.isEmpty()) {
        keep(copyName(folder, name), stored.get());
      }
      if (isOld(name.timeOrEpoch())) {
        store.put(folder.path() + name, stored.get());
      }
    } else if (copy.isPresent()) {
      store.put(folder.path() + name, copy.get());
      notes.add(
          repository.where(folder.path() + name)
              + " was gone, archived or damaged, and is written again; check the rules of the bucket");
    }
    return stored.isPresent() || copy.isPresent();
  }

  /// A base is left out: it would cost too much, day after day.
  private void renewEvidence(Folder folder, Catalog catalog) throws IOException {
    Path file = copies.resolve("evidence");
    for (ObjectName name : ComparisonEvidence.forEarlier(folder, catalog)) {
      if (name.kind() != ObjectKind.BASE && isOld(name.timeOrEpoch())) {
        MessageDigest digest = Sha256Trailer.digest();
        try (InputStream in = new DigestInputStream(store.open(folder.path() + name), digest)) {
          Files.deleteIfExists(file);
          NamedOutput.copy(in, file);
          if (name.hasDigest(Bytes.of(digest.digest()))) {
            store.put(folder.path() + name, file);
          }
        } catch (NotFoundException gone) {
          // Readers tell what follows from that.
        } finally {
          disk.delete(file);
        }
      }
    }
  }

  /// A mark that is gone is made anew when a run begins.
  private void renewMark() throws IOException {
    Optional<Bytes> mark = findStored(Repository.MARK);
    if (mark.isPresent()
        && isOld(
            Label.decode(
                    mark.get(),
                    Repository.MARK,
                    repository.keys(),
                    repository.where(Repository.MARK))
                .time("time"))) {
      store.put(Repository.MARK, mark.get());
    }
  }

  /// One that is gone is not put back: the operator may have taken it back.
  private void renewAcceptances(String cluster) throws IOException {
    Acceptances acceptances = new Acceptances(repository, cluster);
    for (Acceptance acceptance : acceptances.all()) {
      if (isOld(acceptance.time())) {
        acceptances.renew(acceptance);
      }
    }
  }

  /// A young plan is left alone: its machines may still be settling who wrote a step.
  private void renewPlans() throws IOException {
    Map<String, List<String>> stepsByPlan = new TreeMap<>();
    for (ObjectStore.Entry entry : store.list(Expiry.PLANS)) {
      Matcher step = LASTING_STEP.matcher(entry.name());
      if (step.matches()) {
        stepsByPlan.computeIfAbsent(step.group(1), _ -> new ArrayList<>()).add(entry.name());
      }
    }
    for (Map.Entry<String, List<String>> plan : stepsByPlan.entrySet()) {
      if (findOpened(plan.getKey() + "open.txt").map(this::isOld).orElse(true)) {
        for (String path : plan.getValue()) {
          Optional<Bytes> step = findStored(path).filter(bytes -> isWholeStep(bytes, path));
          if (step.isPresent()) {
            store.put(path, step.get());
          }
        }
      }
    }
  }

  private Optional<Instant> findOpened(String path) throws IOException {
    Optional<Bytes> open = findStored(path);
    try {
      return open.map(bytes -> Label.decode(bytes, "plan", Keys.NONE, path).time("opened"));
    } catch (CorruptException | UnsupportedException unread) {
      return Optional.empty();
    }
  }

  /// What was read cut or damaged must not take the place of what is stored.
  private static boolean isWholeStep(Bytes bytes, String path) {
    try {
      Label _ = Label.decode(bytes, "plan", Keys.NONE, path);
      return true;
    } catch (UnsupportedException laterFormat) {
      // The format is looked at after the digest.
      return true;
    } catch (CorruptException damaged) {
      return false;
    }
  }

  private boolean isOld(Instant time) {
    return Duration.between(time, now).abs().compareTo(EVERY.dividedBy(2)) >= 0;
  }

  private Optional<Bytes> findStored(String folder, ObjectName name) throws IOException {
    return findStored(folder + name).filter(name::isOf);
  }

  private Optional<Bytes> findStored(String path) throws IOException {
    try (InputStream in = store.open(path)) {
      return Optional.of(Bytes.of(in.readNBytes(MAX_RECORD_BYTES)));
    } catch (NotFoundException gone) {
      return Optional.empty();
    }
  }

  private Optional<Bytes> findCopy(String name) throws IOException {
    try (InputStream in = Files.newInputStream(copies.resolve(name))) {
      return Optional.of(Bytes.of(in.readNBytes(MAX_RECORD_BYTES)));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  /// Nothing is forced: a copy that is not whole fails its digest, and is made again.
  private void keep(String name, Bytes content) throws IOException {
    disk.delete(copies.resolve(name));
    try (DiskFile file = disk.create(copies.resolve(name))) {
      file.write(content.buffer(), 0);
    }
  }

  private static String copyName(Folder folder, ObjectName name) {
    return copyPrefix(folder) + name;
  }

  private static String copyPrefix(Folder folder) {
    return Sha256Trailer.of(Bytes.ofUtf8(folder.path()).segment()).slice(0, Long.BYTES).toHex()
        + "-";
  }
}
