package io.fireweed.recovery.saved;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;

/// Detects that this machine would encrypt for keys that the cluster no longer uses, such as those
/// of an old recovery kit.
public final class SavedRecipients {
  private SavedRecipients() {}

  /// {@return the machine with the newest full snapshot, if that snapshot has other recipients than
  /// this machine's keys} A change of recipients causes a full snapshot, so the newest snapshot
  /// shows the current keys.
  public static Optional<String> findOther(Repository repository, String cluster)
      throws IOException {
    Optional<String> own = repository.keys().findRecipientsDigest();
    return Catalog.readRecent(repository, cluster + "/").folders().stream()
        .filter(folder -> folder.head().flatMap(Head::findRecipients).isPresent())
        .max(Comparator.comparing(folder -> folder.head().orElseThrow().base().timeOrEpoch()))
        .filter(folder -> !folder.head().flatMap(Head::findRecipients).equals(own))
        .map(Folder::machineTitle);
  }
}
