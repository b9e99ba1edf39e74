package io.fireweed.archive.timeline;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Downloads;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.NotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Decides which segments and ticks are downloaded ahead of the object that is being read.
final class ReadAhead implements AutoCloseable {
  private static final int AHEAD_COUNT = 16;

  private final Downloads downloads;

  ReadAhead(Repository repository, Scratch scratch) throws IOException {
    this.downloads = new Downloads(repository, scratch, "timeline");
  }

  /// Fetches ticks at once, since an agent deletes them soon after a segment has their rows.
  /// Returns whether all ticks were still there.
  boolean fetchNow(List<SourceObject> ticks) throws IOException {
    ticks.forEach(tick -> downloads.begin(tick.folder(), List.of(tick.name())));
    for (SourceObject tick : ticks) {
      try {
        Path _ = downloads.await(tick.folder(), tick.name());
      } catch (NotFoundException gone) {
        return false;
      }
    }
    return true;
  }

  /// Begins to download the next segments of a source's folder, up to a revision.
  void expectAfter(SourceObject source, long upTo) {
    int count = 0;
    for (ObjectName name : source.folder().objects().tailMap(source.name(), true).keySet()) {
      if (name.kind() == ObjectKind.SEGMENT && name.from() < name.to()) {
        if (name.from() >= upTo || count++ > AHEAD_COUNT) {
          return;
        }
        downloads.begin(source.folder(), List.of(name));
      }
    }
  }

  OpenObject open(SourceObject source) throws IOException {
    return downloads.open(source.folder(), source.name());
  }

  /// Deletes the download of a segment that has been read. A tick is kept for the next pass.
  void release(SourceObject source) throws IOException {
    if (!source.isTick()) {
      downloads.release(source.folder(), source.name());
    }
  }

  @Override
  public void close() throws IOException {
    downloads.close();
  }
}
