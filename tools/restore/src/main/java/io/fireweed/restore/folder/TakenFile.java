package io.fireweed.restore.folder;

import java.util.List;

/// The file of a folder that a point stands for.
///
/// @param where its location
/// @param reason why this one was taken
/// @param damage what is wrong with each newer file that was meant instead
public record TakenFile(ListedFile listed, String where, String reason, List<String> damage) {
  public TakenFile {
    damage = List.copyOf(damage);
  }

  /// {@return whether it is the file that was asked for}
  public boolean isComplete() {
    return damage.isEmpty();
  }
}
