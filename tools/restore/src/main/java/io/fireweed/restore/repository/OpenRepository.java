package io.fireweed.restore.repository;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.RawWords;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.store.Locations;
import io.fireweed.store.Persistence;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A repository with the keys to read it; its store closes with this.
///
/// @param cluster the one that is meant, if that was said
/// @param configured the names that the settings have
/// @param keysElsewhere those of them whose API server keys are kept outside the backups
/// @param kitKeys the keys for writing of the newest recovery kit that was given
/// @param source the running cluster whose backups it gets, if the settings name one
public record OpenRepository(
    Repository repository,
    Optional<String> cluster,
    List<String> configured,
    List<String> keysElsewhere,
    Optional<WritingKeys> kitKeys,
    Optional<SourceCluster> source)
    implements AutoCloseable {

  public OpenRepository {
    configured = List.copyOf(configured);
    keysElsewhere = List.copyOf(keysElsewhere);
  }

  public OpenRepository(Repository repository, Optional<String> cluster) {
    this(repository, cluster, List.of(), List.of(), Optional.empty(), Optional.empty());
  }

  public OpenRepository withSource(Optional<SourceCluster> other) {
    return new OpenRepository(repository, cluster, configured, keysElsewhere, kitKeys, other);
  }

  /// {@return whether a word is a store's location, or a directory with backups}
  public static boolean isRepository(String word) throws IOException {
    try {
      Path path = RawWords.path(word);
      return Locations.isLocation(word)
          ? !Files.isRegularFile(path)
          : !word.isEmpty()
              && !Files.exists(MemberDir.of(path).memberDir())
              && holdsBackups(path, 4);
    } catch (InvalidPathException odd) {
      return false;
    }
  }

  private static boolean holdsBackups(Path directory, int depth) throws IOException {
    if (depth == 0 || !Files.isDirectory(directory) || !Files.isReadable(directory)) {
      return false;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        boolean isOurs = name.equals(Repository.MARK) || ObjectName.parse(name).isPresent();
        if ((isOurs && Files.isRegularFile(entry)) || holdsBackups(entry, depth - 1)) {
          return true;
        }
      }
    }
    return false;
  }

  /// {@return the repository at a location}
  ///
  /// @param settings give keys, and the cluster if they have only one and none is named
  /// @param environment for the store; that of the settings, if there are any
  /// @param identities recovery kits, or identity files of age; all are used
  public static OpenRepository of(
      String location,
      Optional<Settings> settings,
      Map<String, String> environment,
      List<KitText> identities,
      Optional<String> cluster,
      Persistence persistence)
      throws IOException {
    Keys keys = settings.map(Settings::keys).orElse(Keys.NONE);
    for (KitText kit : identities) {
      keys = keys.withIdentityFile(kit.text(), kit.name());
    }
    List<String> names = settings.map(all -> all.configured().names()).orElse(List.of());
    boolean isWatched = settings.flatMap(all -> all.agent().watch()).isPresent();
    String place = isWatched ? Locations.withoutPattern(location) : location;
    Optional<String> meant =
        cluster.or(() -> names.stream().findFirst().filter(_ -> names.size() == 1));
    return new OpenRepository(
        new Repository(Stores.open(place, environment, persistence), keys),
        meant,
        names,
        settings.stream()
            .flatMap(all -> all.clusters().stream())
            .filter(Settings.Cluster::keysElsewhere)
            .map(Settings.Cluster::name)
            .toList(),
        KitText.findWritingKeys(identities),
        meant.flatMap(name -> settings.flatMap(all -> SourceCluster.find(all, location, name))));
  }

  /// {@return the repository, which encrypts to the recipients of the settings, or else of the kit}
  public Repository forWriting() {
    Keys keys = repository.keys();
    for (String recipient :
        kitKeys
            .filter(_ -> !repository.keys().hasRecipient())
            .map(WritingKeys::recipients)
            .orElse(List.of())) {
      keys = keys.withRecipient(recipient, "a recipient in the recovery kit");
    }
    return new Repository(repository.store(), keys);
  }

  /// {@return what it holds: of the cluster that is meant, or of all}
  public Catalog catalog() throws IOException {
    return meantOf(Catalog.read(repository, ""));
  }

  /// {@return the same by [Catalog#readRecent]}
  public Catalog recentCatalog() throws IOException {
    return meantOf(Catalog.readRecent(repository, ""));
  }

  private Catalog meantOf(Catalog all) throws IOException {
    return cluster.isPresent() ? requireAny(all).ofCluster(cluster) : requireAny(all);
  }

  private Catalog requireAny(Catalog all) throws IOException {
    if (all.folders().isEmpty()) {
      DirectoryCopies.requireNone(repository.store());
    }
    return all.requireAny();
  }

  /// {@return the recent backups of the cluster that is meant, or of its only one}
  public Catalog recentCatalogOfOne() throws IOException {
    return oneOf(recentCatalog());
  }

  /// {@return the same from a list that was read}
  public Catalog oneOf(Catalog all) throws IOException {
    Catalog one = requireAny(all).ofCluster(cluster);
    // The others may be meant, and have no backups.
    if (cluster.isEmpty() && configured.containsAll(one.clusters())) {
      throw new RefusedException(
          "%s: the configuration has several clusters (%s), and there are backups of %s only"
              .formatted(
                  repository.store().location(),
                  ListText.ofFirst(configured),
                  one.clusters().getFirst()),
          "name one with --cluster");
    }
    return one;
  }

  @Override
  public void close() throws IOException {
    repository.store().close();
  }
}
