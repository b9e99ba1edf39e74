package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.directory.DirectoryState;
import io.fireweed.restore.folder.LocationSearch;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// What a POINT names. If a file has exactly that name, an `@` in it has no special meaning.
public sealed interface PointName {
  /// Whether a word may leave its repository out, as `@latest` does.
  enum Default {
    NONE,
    CONFIGURED_REPOSITORY
  }

  /// A snapshot, packed or not, a db file, or a data directory, which stands for its db; each also
  /// with `@rev:N`.
  ///
  /// @param given as it was named, without the revision
  /// @param file the file to read
  /// @param revision the moment that was named with it, if it is not the newest
  record OnDisk(Path given, Path file, OptionalLong revision) implements PointName {
    private static final String REVISION_MARK = "@rev:";

    private static OnDisk of(Disk disk, String word) throws IOException {
      Path whole = path(word);
      int mark = word.lastIndexOf(REVISION_MARK);
      if (mark <= 0 || disk.exists(whole)) {
        return of(disk, whole, 0);
      }
      return of(
          disk,
          path(word.substring(0, mark)),
          parseRevision(word.substring(mark + REVISION_MARK.length())));
    }

    private static OnDisk of(Disk disk, Path given, long revision) throws IOException {
      return new OnDisk(
          given,
          disk.kind(given) == FileKind.DIRECTORY
              ? DirectoryState.newestDb(disk, MemberDir.of(given))
              : given,
          revision == 0 ? OptionalLong.empty() : OptionalLong.of(revision));
    }

    private static long parseRevision(String text) {
      try {
        long revision = Long.parseLong(text);
        if (revision >= 0) {
          return revision;
        }
      } catch (NumberFormatException notNumber) {
        // The exception below reports it.
      }
      throw new BadRequestException(
          "POINT must be FILE@rev:N with a revision, or 0 for the newest, not @rev:" + text);
    }

    private static Path path(String text) {
      try {
        if (!text.isEmpty()) {
          return RawWords.path(text);
        }
      } catch (InvalidPathException notPath) {
        throw new BadRequestException("POINT is not a valid path: " + text);
      }
      throw new BadRequestException("POINT must not be empty");
    }

    boolean isDirectory() {
      return !given.equals(file);
    }

    @Override
    public OnDisk at(long other) {
      return new OnDisk(given, file, OptionalLong.of(other));
    }
  }

  /// A point that must be built or fetched before it can be read.
  sealed interface Stored extends PointName {}

  /// `REPO@…`.
  ///
  /// @param location nothing for that of the configuration
  record InRepository(Optional<String> location, Moment moment) implements Stored {
    @Override
    public OptionalLong revision() {
      return moment instanceof Moment.AtRevision(long named)
          ? OptionalLong.of(named)
          : OptionalLong.empty();
    }

    @Override
    public InRepository at(long other) {
      return new InRepository(location, new Moment.AtRevision(other));
    }
  }

  /// A snapshot that another tool keeps: `LOCATION@latest`, `LOCATION@TIME`, or a single object.
  ///
  /// @param choice nothing if the folder's only file was named
  /// @param revision the moment within that snapshot, if it is not the newest
  record InFolder(
      SnapshotFolder folder, Optional<SnapshotFolder.Choice> choice, OptionalLong revision)
      implements Stored {
    private static InFolder of(SnapshotFolder folder, Moment moment) {
      SnapshotFolder.Choice choice =
          switch (moment) {
            case Moment.Latest _ -> folder.newest();
            case Moment.AtTime(Instant time) -> folder.newestBy(time);
            case Moment.Proven _, Moment.AtRevision _, Moment.Pinned _ ->
                throw new BadRequestException(
                    "%s holds the snapshots of another tool, which are chosen by @latest or @TIME, not by @%s"
                        .formatted(folder.selection(), moment.word()));
          };
      return new InFolder(folder, Optional.of(choice), OptionalLong.empty());
    }

    /// {@return this name, for a command that can use only a whole snapshot}
    public InFolder requireWhole() {
      if (revision.isPresent()) {
        throw new BadRequestException(
            "this command uses a whole snapshot, so leave out @rev:%d, or extract that revision first"
                .formatted(revision.getAsLong()));
      }
      return this;
    }

    @Override
    public InFolder at(long other) {
      return new InFolder(folder, choice, OptionalLong.of(other));
    }
  }

  /// {@return the revision, if the name has one in figures}
  OptionalLong revision();

  /// {@return another revision of the same file or repository}
  PointName at(long other);

  /// {@return what a word names}
  ///
  /// @throws BadRequestException if it can name nothing
  /// @throws NotFoundException if a directory is named that is not one of a member with a db
  static PointName of(Disk disk, String word, Default otherwise, LocationSearch search, Instant now)
      throws IOException {
    Optional<Stored> name = findStored(word, otherwise, search, now);
    return name.isPresent() ? name.get() : OnDisk.of(disk, word);
  }

  /// {@return the point that a word names in a repository or in a folder of snapshots} It asks the
  /// store which of the two a location is.
  static Optional<Stored> findStored(
      String word, Default otherwise, LocationSearch search, Instant now) throws IOException {
    Optional<InFolder> single = findSingle(word, search, now);
    if (single.isPresent()) {
      return Optional.of(single.get());
    }
    Optional<InRepository> name = findInRepository(word, otherwise, now);
    if (name.isEmpty()) {
      refuseWholeFolder(word);
      return Optional.empty();
    }
    Optional<SnapshotFolder> folder = search.findFolder(name.get().location(), now);
    return Optional.of(
        folder.isPresent() ? InFolder.of(folder.get(), name.get().moment()) : name.get());
  }

  /// Without this refusal, the folder would be mistaken for the data directory of a member.
  private static void refuseWholeFolder(String word) throws IOException {
    if (LocationSearch.hasSnapshotsOnTop(word)) {
      throw new NotFoundException(
          word + " is a folder of snapshots, and neither one snapshot nor a data directory",
          "name one of its files, or the newest as " + ShellWord.of(word + "@latest"));
    }
  }

  /// {@return the object that a word names in a store, perhaps with `@rev:N`, or the local file if
  /// it must be decrypted}
  private static Optional<InFolder> findSingle(String word, LocationSearch search, Instant now)
      throws IOException {
    int mark = word.lastIndexOf('@');
    Optional<Moment> moment =
        mark < 0 ? Optional.empty() : Moment.parse(word.substring(mark + 1), now);
    if (word.indexOf('\0') >= 0
        || (moment.isPresent() && !word.startsWith(OnDisk.REVISION_MARK, mark))) {
      return Optional.empty();
    }
    OptionalLong revision =
        moment.orElse(null) instanceof Moment.AtRevision(long named)
            ? OptionalLong.of(named)
            : OptionalLong.empty();
    return search
        .findObject(moment.isPresent() ? word.substring(0, mark) : word, now)
        .map(folder -> new InFolder(folder, Optional.empty(), revision));
  }

  /// {@return the point that a word names, unless it is one of a file or data directory} No store
  /// is asked, so a folder of snapshots is taken for a repository.
  ///
  /// @throws BadRequestException if it names a repository, but no moment
  static Optional<InRepository> findInRepository(String word, Default otherwise, Instant now)
      throws IOException {
    int mark = word.lastIndexOf('@');
    String place = mark < 0 ? word : word.substring(0, mark);
    Optional<Moment> moment =
        mark < 0 ? Optional.empty() : Moment.parse(word.substring(mark + 1), now);
    if (word.indexOf('\0') >= 0 || (mark >= 0 && Files.exists(RawWords.path(word)))) {
      return Optional.empty();
    }
    boolean isOnlyOfRepositories =
        moment.filter(one -> !word.startsWith("@rev:", mark)).isPresent()
            && !Files.isRegularFile(RawWords.path(place));
    // An empty variable in a script must not stand for the configured repository by itself.
    if (mark == 0 && moment.isPresent() && otherwise == Default.NONE) {
      throw new NotFoundException(
          "POINT lacks a REPO or a file before the @", "for the configured repository add -c FILE");
    }
    if (mark == 0
        ? otherwise == Default.NONE
        : !isOnlyOfRepositories && !OpenRepository.isRepository(place)) {
      return Optional.empty();
    }
    if (moment.isEmpty()) {
      throw new BadRequestException(
          "POINT must be REPO@latest, REPO@proven, REPO@rev:N, REPO@pin:NAME or REPO@TIME (2026-12-24T03:00:00Z, \"5 minutes ago\"), not "
              + (mark < 0 ? "no @" : Printable.text(Bytes.ofUtf8(word.substring(mark))))
              + Moment.findMistake(word.substring(mark + 1)).map("; "::concat).orElse(""));
    }
    return Optional.of(
        new InRepository(Optional.of(place).filter(text -> !text.isEmpty()), moment.get()));
  }
}
