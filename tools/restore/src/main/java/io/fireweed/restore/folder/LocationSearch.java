package io.fireweed.restore.folder;

import io.fireweed.archive.object.AgeFile;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.text.RawWords;
import io.fireweed.restore.packed.Packing;
import io.fireweed.settings.Settings;
import io.fireweed.store.Locations;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds out whether a location holds the snapshots of another tool.
///
/// A repository or a folder within one does not, whatever else it holds. A repository costs one
/// request, for its mark. A location may end with a [NamePattern].
@FunctionalInterface
public interface LocationSearch {
  /// {@return how to reach a location, unless it is known to be a repository}
  ///
  /// @param location nothing for that of the configuration
  Optional<Access> findAccess(Optional<String> location) throws IOException;

  /// A location with the variables of its store.
  record Access(String location, Map<String, String> environment, Persistence persistence) {
    public Access {
      environment = Map.copyOf(environment);
    }

    /// {@return the access to a location, unless the settings name it as their repository}
    ///
    /// @param location nothing for that of the settings
    /// @param environment for the store, if there are no settings
    public static Optional<Access> find(
        Optional<String> location,
        Optional<Settings> settings,
        Map<String, String> environment,
        Persistence persistence) {
      String place = location.orElseGet(() -> settings.orElseThrow().repository());
      boolean isRepository =
          settings.filter(all -> all.agent().watch().isEmpty()).stream()
              .flatMap(all -> all.repositories().stream())
              .anyMatch(repository -> Locations.isSame(repository, place));
      return Optional.of(
              new Access(
                  place, settings.map(Settings::environment).orElse(environment), persistence))
          .filter(_ -> !isRepository);
    }

    @Override
    public String toString() {
      return "a location, and variables that hold secrets";
    }
  }

  /// {@return the snapshots at a location, if it has any}
  default Optional<SnapshotFolder> findFolder(Optional<String> location, Instant now)
      throws IOException {
    if (location.isPresent() && !mayBeFolder(Locations.withoutPattern(location.get()))) {
      return Optional.empty();
    }
    Optional<Access> access = findAccess(location);
    if (access.isEmpty()) {
      return Optional.empty();
    }
    String place = Locations.withoutPattern(access.get().location());
    try (ObjectStore store =
        Stores.open(place, access.get().environment(), access.get().persistence())) {
      String shown = Locations.isLocation(place) ? store.location() : place;
      return Optional.of(list(store, shown, access.get().location(), now))
          .filter(folder -> !folder.series().isEmpty());
    }
  }

  /// {@return the snapshots in a store; none if it is a repository}
  ///
  /// @param store that of the location without its pattern
  static SnapshotFolder list(ObjectStore store, String location, Instant now) throws IOException {
    return list(store, store.location(), location, now);
  }

  /// @param shown the folder, as messages show it
  private static SnapshotFolder list(ObjectStore store, String shown, String location, Instant now)
      throws IOException {
    Optional<NamePattern> pattern =
        Locations.findPattern(location).map(place -> new NamePattern(place.name()));
    FolderListing listing =
        FolderListing.of(hasMark(store) ? List.of() : store.listDated(), pattern);
    SnapshotFolder folder =
        SnapshotFolder.of(shown, listing.files(), now).selectedBy(pattern, listing.notes());
    // A single archive, such as an installer bundle, must not hide the repository beside it.
    boolean isOfRepository =
        listing.hasRepository()
            && folder.series().stream().noneMatch(one -> one.isSure() || one.files().size() > 1);
    return folder.only(_ -> !isOfRepository);
  }

  /// {@return a folder with only the object that a location names, if there is one} A local path
  /// counts only if age has encrypted its file, because any other is read where it is.
  default Optional<SnapshotFolder> findObject(String location, Instant now) throws IOException {
    Path local = RawWords.path(location);
    if (!Locations.isLocation(location) || Files.isRegularFile(local)) {
      return isEncrypted(local)
          ? Optional.of(
              SnapshotFolder.ofOne(
                  local.toAbsolutePath().resolveSibling("").toString(),
                  ListedFile.ofLocal(local, now)))
          : Optional.empty();
    }
    Optional<Locations.ObjectPlace> above = Locations.findAbove(location);
    Optional<Access> access =
        above.isEmpty() ? Optional.empty() : findAccess(Optional.of(location));
    if (access.isEmpty()) {
      return Optional.empty();
    }
    try (ObjectStore store =
        Stores.open(
            above.orElseThrow().folder(), access.get().environment(), access.get().persistence())) {
      return store
          .findDated(above.get().name())
          .map(file -> ListedFile.ofSingle(file, store.location(), now))
          .map(file -> SnapshotFolder.ofOne(store.location(), file));
    } catch (RefusedException refused) {
      // A user may be allowed to read only below the location, which then is a folder.
      return Optional.empty();
    }
  }

  /// {@return whether a directory has snapshots among its own files} It looks no deeper, because a
  /// mistyped word may be `/`.
  static boolean hasSnapshotsOnTop(String directory) throws IOException {
    if (Locations.isLocation(directory) || !mayBeFolder(directory) || isDataDirectory(directory)) {
      return false;
    }
    FileNames names = new FileNames(List.of());
    try (Stream<Path> files = Files.list(RawWords.path(directory))) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> names.role(String.valueOf(file.getFileName())))
          .anyMatch(role -> role == FileNames.Role.SNAPSHOT || role == FileNames.Role.POSSIBLE);
    }
  }

  /// {@return whether a word names a member's data, whatever lies beside that} A backup of the v2
  /// API, as kubespray makes one, has the same folder `member`, but no bucket for keys.
  static boolean isDataDirectory(String word) {
    if (Locations.isLocation(word) || !mayBeFolder(word)) {
      return false;
    }
    MemberDir place = MemberDir.of(RawWords.path(word));
    if (!Files.isRegularFile(place.db())) {
      return Files.exists(place.memberDir());
    }
    try (DbFile db = DbFile.open(new LocalDisk(), place.db());
        ReadTx tx = db.read()) {
      return tx.findBucket(EtcdBucket.KEY.bytes()).isPresent();
    } catch (Fault | IOException unread) {
      return true;
    }
  }

  private static boolean isEncrypted(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return AgeFile.begins(in.readNBytes(Packing.HEAD_BYTES));
    }
  }

  private static boolean mayBeFolder(String location) {
    if (Locations.isLocation(location)) {
      return true;
    }
    try {
      Path path = RawWords.path(location);
      return !location.isEmpty()
          && !RawWords.isGarbled(location)
          && Files.isDirectory(path)
          && Files.isReadable(path)
          && !Files.exists(path.resolve("wal"))
          && !path.toAbsolutePath().normalize().endsWith("member/snap")
          && !Files.isRegularFile(path.resolve(Repository.MARK));
    } catch (InvalidPathException odd) {
      return false;
    }
  }

  private static boolean hasMark(ObjectStore store) throws IOException {
    try {
      return store.exists(Repository.MARK);
    } catch (RefusedException refused) {
      // Go on to the listing, whose error says more if it is refused too.
      return false;
    }
  }
}
