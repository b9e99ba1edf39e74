package io.fireweed.restore.repository;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.util.List;

/// Explains a location without backups that holds copies of a member's data directory.
final class DirectoryCopies {
  private static final String DB = "/member/snap/db";
  private static final String LOCAL = "file:";

  private DirectoryCopies() {}

  /// @throws NotFoundException if the store has such copies
  static void requireNone(ObjectStore store) throws IOException {
    List<String> copies =
        store.list("").stream()
            .map(ObjectStore.Entry::name)
            .filter(name -> name.endsWith(DB))
            .map(name -> name.substring(0, name.length() - DB.length()))
            .sorted()
            .toList();
    if (copies.isEmpty()) {
      return;
    }
    String location = store.location();
    String last = Bytes.ofUtf8(copies.getLast()).toString();
    throw new NotFoundException(
        Code.BACKUPS_NOT_FOUND,
        "%s has no backups or snapshots, but %s of a data directory: %s"
            .formatted(
                location,
                copies.size() == 1 ? "a copy" : copies.size() + " copies",
                Bytes.ofUtf8(ListText.ofFirst(copies))),
        location.startsWith(LOCAL)
            ? Advice.of("name one of them by its path and without @, as in: ")
                .run("fireweed ls " + ShellWord.of(location.substring(LOCAL.length()) + "/" + last))
            : Advice.of("download one of them, and name it by its path and without @"));
  }
}
