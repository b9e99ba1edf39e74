package io.fireweed.restore.folder;

import io.fireweed.archive.point.replay.Scratch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A file of a folder that has been fetched, and may or may not be chosen.
final class OpenedFile implements AutoCloseable {
  private final ListedFile listed;
  private final FolderReader.Plain plain;
  private final Scratch scratch;
  private Optional<ClusterTraits> traits = Optional.empty();
  private Optional<SeenFile> seen = Optional.empty();

  OpenedFile(ListedFile listed, FolderReader.Plain plain, Scratch scratch) {
    this.listed = listed;
    this.plain = plain;
    this.scratch = scratch;
  }

  ListedFile listed() {
    return listed;
  }

  /// The first call reads all rows, so it is made only when there is something to compare.
  ClusterTraits traits() throws IOException {
    if (traits.isEmpty()) {
      traits = Optional.of(ClusterTraits.of(plain.file()));
    }
    return traits.get();
  }

  /// The first call reads all rows once more.
  SeenFile seen() throws IOException {
    if (seen.isEmpty()) {
      seen = Optional.of(new SeenFile(listed, traits(), RowSample.of(plain.file())));
    }
    return seen.get();
  }

  /// {@return this file as the chosen one, which then closes in its place}
  FetchedFile taken(FolderReader reader, String reason, List<String> damage) {
    plain.member().ifPresent(member -> member.tell(reader.listener()));
    return new FetchedFile(
        new TakenFile(listed, reader.folder().where(listed), reason, damage, plain.member()),
        plain.file(),
        scratch);
  }

  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
