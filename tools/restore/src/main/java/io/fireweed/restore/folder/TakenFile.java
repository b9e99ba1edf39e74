package io.fireweed.restore.folder;

import java.util.List;
import java.util.Optional;

/// The file of a folder that a point stands for.
///
/// @param where its location
/// @param reason why this one was taken
/// @param damage what is wrong with each newer file that was meant instead
/// @param member if it is the archive of a data directory
public record TakenFile(
    ListedFile listed,
    String where,
    String reason,
    List<String> damage,
    Optional<ArchivedMember> member) {
  public TakenFile {
    damage = List.copyOf(damage);
  }

  /// {@return whether it is the file that was asked for}
  public boolean isComplete() {
    return damage.isEmpty();
  }

  /// Refuses the archive of a member whose log has, or may have, more than its db.
  ///
  /// @throws io.fireweed.format.fault.RefusedException saying how to get those writes
  public void requireWhole() {
    member.ifPresent(ArchivedMember::requireNothingBeyond);
  }
}
