package io.fireweed.cli.fireweed;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.Scratch;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.Stores;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.packed.UnpackingDisk;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.text.HumanText;
import io.fireweed.format.text.RawWords;
import io.fireweed.host.Room;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A REPO on the command line, opened for reading, and the flags that say how.
///
/// @param cluster the one that was named, by flag or by the configuration
record RepositoryAccess(Repository repository, Optional<String> cluster) implements AutoCloseable {
  static final String CLUSTER = "cluster";
  static final String IDENTITY = "identity";
  static final String IDENTITY_VARIABLE = "FIREWEED_IDENTITY";
  private static final int MAX_IDENTITY_BYTES = 1 << 20;

  /// {@return a verb's own flags, and those of a repository}
  static List<Flag> flags(Flag... own) {
    return Stream.concat(
            Stream.of(own),
            Stream.of(
                Configuration.flag(),
                Flag.string(
                        IDENTITY,
                        "",
                        "the recovery kit or age identity `file` of an encrypted REPO (or "
                            + IDENTITY_VARIABLE
                            + ")")
                    .orShort("i"),
                Flag.string(CLUSTER, "", "the `name` of the cluster, if REPO has several")))
        .toList();
  }

  /// {@return whether a word is a store's location, or a directory with backups}
  static boolean isRepository(String word) throws IOException {
    try {
      Path path = RawWords.path(word);
      return Stores.isLocation(word)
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

  /// Opens the repository of the first argument, or of the configuration if there is none.
  static RepositoryAccess open(Invocation call) throws IOException {
    if (call.arguments().contains("")) {
      throw new CommandFailure(ExitCode.USAGE, "REPO expected a location, found an empty text");
    }
    Optional<String> location = call.arguments().stream().findFirst();
    Optional<String> moment =
        location
            .filter(word -> word.contains("@"))
            .map(word -> word.substring(word.lastIndexOf('@') + 1))
            .filter(text -> Moment.parse(text, ZonedDateTime.now(ZoneOffset.UTC)).isPresent());
    if (moment.isPresent()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "REPO expected a location, found a point\nhint: leave out @" + moment.get());
    }
    return open(call, location);
  }

  static RepositoryAccess open(Invocation call, Optional<String> location) throws IOException {
    Optional<Settings> settings =
        location.isEmpty() || call.isGiven(Configuration.FLAG)
            ? Optional.of(Configuration.read(call))
            : usualSettings(call, location.get());
    return open(call, location, settings);
  }

  static RepositoryAccess open(
      Invocation call, Optional<String> location, Optional<Settings> settings) throws IOException {
    Map<String, String> environment =
        settings.map(Settings::environment).orElse(call.terminal().environment());
    Keys keys = settings.map(Settings::keys).orElse(Keys.NONE);
    String identity =
        call.isGiven(IDENTITY)
            ? call.text(IDENTITY)
            : environment.getOrDefault(IDENTITY_VARIABLE, "");
    if (identity.toUpperCase(Locale.ROOT).contains("AGE-SECRET-KEY-1")) {
      throw new CommandFailure(
          ExitCode.USAGE, "--identity expected the name of a file, found a key");
    }
    if (!identity.isEmpty()) {
      try (InputStream in = Files.newInputStream(RawWords.path(identity))) {
        keys =
            keys.withSecrets(
                HumanText.decode(in.readNBytes(MAX_IDENTITY_BYTES), identity), identity);
      }
    }
    Optional<String> cluster =
        call.isGiven(CLUSTER)
            ? Optional.of(call.text(CLUSTER))
            : settings
                .map(Settings::clusters)
                .filter(all -> all.size() == 1)
                .map(all -> all.getFirst().name());
    return new RepositoryAccess(
        new Repository(
            Stores.open(location.orElseGet(() -> settings.orElseThrow().repository()), environment),
            keys),
        cluster);
  }

  /// This machine's configuration knows how to reach its own repository. A broken one stops
  /// nothing.
  static Optional<Settings> usualSettings(Invocation call, String location) {
    try {
      return Optional.of(Configuration.read(call))
          .filter(
              settings ->
                  settings
                      .repository()
                      .replaceFirst("/+$", "")
                      .equals(location.replaceFirst("/+$", "")));
    } catch (IOException | Fault | CommandFailure unusable) {
      return Optional.empty();
    }
  }

  /// {@return what it holds: of the named cluster, or of all}
  Catalog catalog() throws IOException {
    Catalog all = Catalog.read(repository, "").requireAny();
    return cluster.isPresent() ? all.ofCluster(cluster) : all;
  }

  /// {@return a directory for this call: in TMPDIR, else on the disk with the most room}
  static Scratch scratch(Invocation call) throws IOException {
    List<Path> folders = UnpackingDisk.folders(call);
    Path best =
        folders.isEmpty() ? Path.of(System.getProperty("java.io.tmpdir")) : folders.getFirst();
    if (call.terminal().environment().getOrDefault("TMPDIR", "").isEmpty()) {
      for (Path folder : folders) {
        best =
            Room.disk(folder).getUsableSpace() > Room.disk(best).getUsableSpace() ? folder : best;
      }
    }
    return new Scratch(best);
  }

  @Override
  public void close() throws IOException {
    repository.store().close();
  }
}
