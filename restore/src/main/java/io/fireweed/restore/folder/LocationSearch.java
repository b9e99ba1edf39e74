package io.fireweed.restore.folder;

import io.fireweed.archive.object.AgeFile;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.RawWords;
import io.fireweed.restore.packed.Packing;
import io.fireweed.restore.repository.OpenRepository;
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
/// A data directory and a location with any object of a repository do not, whatever else they hold.
/// A repository costs one request, for its mark.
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
    if (location.isPresent() && !mayBeFolder(location.get())) {
      return Optional.empty();
    }
    Optional<Access> access = findAccess(location);
    if (access.isEmpty()) {
      return Optional.empty();
    }
    String place = access.get().location();
    try (ObjectStore store =
        Stores.open(place, access.get().environment(), access.get().persistence())) {
      return Optional.of(list(store, Locations.isLocation(place) ? store.location() : place, now))
          .filter(folder -> !folder.series().isEmpty());
    }
  }

  /// {@return the snapshots in a store; none if it is a repository or a data directory}
  ///
  /// @param shown the location, as messages show it
  static SnapshotFolder list(ObjectStore store, String shown, Instant now) throws IOException {
    List<ObjectStore.Dated> listing = hasMark(store) ? List.of() : store.listDated();
    boolean isRuledOut = listing.stream().anyMatch(file -> rulesOut(file.entry().name()));
    return SnapshotFolder.of(shown, isRuledOut ? List.of() : listing, now);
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
    if (Locations.isLocation(directory) || !mayBeFolder(directory)) {
      return false;
    }
    FileNames names = new FileNames(List.of());
    try (Stream<Path> files = Files.list(RawWords.path(directory))) {
      return files
          .filter(Files::isRegularFile)
          .anyMatch(
              file -> names.role(String.valueOf(file.getFileName())) == FileNames.Role.SNAPSHOT);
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

  private static boolean mayBeFolder(String location) throws IOException {
    if (Locations.isLocation(location)) {
      return true;
    }
    try {
      Path path = RawWords.path(location);
      return !location.isEmpty()
          && !RawWords.isGarbled(location)
          && Files.isDirectory(path)
          && Files.isReadable(path)
          && !Files.exists(MemberDir.of(path).memberDir())
          && !Files.exists(path.resolve("wal"))
          && !path.toAbsolutePath().normalize().endsWith("member/snap")
          && !OpenRepository.isRepository(location);
    } catch (InvalidPathException odd) {
      return false;
    }
  }

  private static boolean hasMark(ObjectStore store) throws IOException {
    try {
      return store.exists(Repository.MARK);
    } catch (RefusedException refused) {
      // If the listing is refused too, its message says more.
      return false;
    }
  }

  private static boolean rulesOut(String path) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    return name.equals(Repository.MARK)
        || name.equals(Head.NAME)
        || ObjectName.parse(name).isPresent()
        || path.startsWith("member/");
  }
}
