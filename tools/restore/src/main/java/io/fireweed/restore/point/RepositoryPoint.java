package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.restore.secrets.PointSecrets;
import io.fireweed.restore.secrets.SavedKeys;
import io.fireweed.restore.secrets.SecretsCheck;
import io.fireweed.restore.secrets.SecretsReport;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// `REPO@…` as a db file, which goes when this is closed.
///
/// @param catalog of the point's cluster
public record RepositoryPoint(
    OpenRepository repository, Catalog catalog, Scratch scratch, BuiltPoint built)
    implements AutoCloseable {
  RepositoryPoint lacking(List<Advice> more) {
    return new RepositoryPoint(repository, catalog, scratch, built.lacking(more));
  }

  /// {@return the API server keys that were saved for its cluster}
  public SavedKeys savedKeys() {
    return SavedKeys.of(
        catalog,
        repository.keysElsewhere().contains(built.chain().folder().cluster())
            ? Settings.ApiServerKeys.ELSEWHERE
            : Settings.ApiServerKeys.SAVED);
  }

  /// Tries the saved keys on a sample of the encrypted values, and tells the listener.
  ///
  /// @param isWanted accepts the etcd keys whose values matter
  /// @return the loss of Kubernetes' values, if no saved key decrypts them
  List<Advice> trySecrets(PointOpener opener, Predicate<Bytes> isWanted) throws IOException {
    PointListener listener = opener.listener();
    try {
      SecretsReport report =
          SecretsCheck.ofSample(
              PointSecrets.of(opener.disk(), built.file(), isWanted), savedKeys());
      report.findLack().ifPresent(lack -> listener.hear(new PointRemark.KeyMissing(lack)));
      report.unchecked().forEach(text -> listener.hear(new PointRemark.SecretsUnchecked(text)));
      return report.findLack().map(lack -> Advice.of(lack.message())).stream().toList();
    } catch (UnavailableException ofStore) {
      listener.hear(
          new PointRemark.SecretsUnchecked(
              "Kubernetes' Secrets were not checked: " + FailureText.of(ofStore)));
      return List.of();
    }
  }

  /// {@return the ids of its cluster, and of those that were restored from it and have backups}
  Set<Long> clusterIds() {
    List<Folder> heirs = new ArrayList<>(built.generation().folders());
    for (int i = 0; i < heirs.size(); i++) {
      Folder ancestor = heirs.get(i);
      catalog.folders().stream()
          .filter(folder -> goesOnFrom(folder, ancestor) && !heirs.contains(folder))
          .toList()
          .forEach(heirs::add);
    }
    return heirs.stream()
        .flatMap(folder -> folder.findClusterId().stream())
        .collect(Collectors.toSet());
  }

  private boolean goesOnFrom(Folder folder, Folder ancestor) {
    return folder
        .record()
        .filter(record -> record.continues().equals(Optional.of(ancestor.id())))
        .flatMap(HistoryRecord::restore)
        .filter(restore -> restore.from() >= built.revision())
        .isPresent();
  }

  @Override
  public void close() throws IOException {
    try (repository) {
      scratch.close();
    }
  }
}
