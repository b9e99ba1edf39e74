package io.fireweed.recovery.saved;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;

/// Notices keys for writing that a cluster has stopped using, as those of an old recovery kit.
public final class SavedRecipients {
  private SavedRecipients() {}

  /// {@return the machine with the newest full snapshot, if that has other recipients than the
  /// repository's keys} A change of recipients takes a full snapshot, so machines that are gone
  /// since then do not count.
  public static Optional<String> findOther(Repository repository, String cluster)
      throws IOException {
    Optional<String> own = repository.keys().findRecipientsDigest();
    return Catalog.readRecent(repository, cluster + "/").folders().stream()
        .filter(folder -> folder.head().flatMap(Head::findRecipients).isPresent())
        .max(Comparator.comparing(folder -> folder.head().orElseThrow().base().timeOrEpoch()))
        .filter(folder -> !folder.head().flatMap(Head::findRecipients).equals(own))
        .map(Folder::machine);
  }
}
