package io.fireweed.restore.cluster;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Moves the members of one restore into place, either all of them or none.
///
/// They are built in hidden directories, and moved one after the other, each with an
/// [UnfinishedMark]. The directory `member` of the first member is moved last, and that rename
/// invalidates all marks. A failure before it undoes all moves. A killed restore leaves hidden and
/// marked directories behind. The next restore treats those as free, unless an etcd has used them.
/// A running restore holds a lock, so that no other restore touches its work.
final class Publication implements AutoCloseable {
  private final List<Staging> stagings;
  private boolean published;

  private Publication(List<Staging> stagings) {
    this.stagings = stagings;
  }

  /// Makes empty hidden directories.
  ///
  /// @throws RefusedException if a place holds something, or another restore works on it
  static Publication begin(Disk disk, List<MemberDir> places) throws IOException {
    for (MemberDir place : places) {
      Target.requireFree(disk, place);
    }
    for (MemberDir place : places) {
      Staging.hideUnfinished(disk, place);
    }
    List<Staging> begun = new ArrayList<>();
    try {
      for (MemberDir place : places) {
        begun.add(Staging.begin(disk, place));
      }
      return new Publication(begun);
    } catch (IOException | RuntimeException e) {
      removeAll(begun);
      throw e;
    }
  }

  /// {@return the directories to build in, in the order of the places}
  List<MemberDir> builds() {
    return stagings.stream().map(Staging::build).toList();
  }

  /// Makes all that was built durable and moves it into place.
  void publish() throws IOException {
    Path last = stagings.getFirst().build().dataDir();
    for (Staging staging : stagings) {
      staging.seal(last);
    }
    for (Staging staging : stagings.subList(1, stagings.size())) {
      staging.move();
    }
    stagings.getFirst().move();
    for (Staging staging : stagings) {
      staging.unmark();
    }
    published = true;
  }

  /// Undoes an unfinished publication. The member that was moved last is moved back first, which
  /// makes every mark valid again.
  @Override
  public void close() throws IOException {
    if (published) {
      return;
    }
    for (Staging staging : stagings) {
      staging.takeBack();
    }
    removeAll(stagings);
  }

  private static void removeAll(List<Staging> stagings) throws IOException {
    IOException trouble = null;
    for (Staging staging : stagings) {
      try {
        staging.remove();
      } catch (IOException e) {
        if (trouble == null) {
          trouble = e;
        } else {
          trouble.addSuppressed(e);
        }
      }
    }
    if (trouble != null) {
      throw trouble;
    }
  }
}
