package io.fireweed.archive.catalog;

import java.util.List;
import java.util.Optional;

/// What messages call a machine. An operator knows it by its member, and the beginning of its id
/// tells it from another machine that has had the same member.
public final class MachineTitle {
  private MachineTitle() {}

  public static String of(String id, Optional<String> member) {
    return member
        .filter(name -> !name.equals(id))
        .map(name -> name + " (" + (id.matches("[0-9a-f]{32}") ? id.substring(0, 8) : id) + ")")
        .orElse(id);
  }

  /// {@return the name of the member that a machine's backups have last found on it}
  public static Optional<String> findMember(List<Folder> folders, String id) {
    return folders.stream()
        .filter(folder -> folder.machine().equals(id))
        .flatMap(folder -> folder.findMember().stream())
        .findFirst();
  }
}
