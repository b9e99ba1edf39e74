package io.fireweed.setup.init;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.restore.repository.MonthlyUse;
import io.fireweed.restore.repository.RetentionNotes;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.kit.RecoveryKit;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.UnusedLock;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The steps of making a repository, which [RepositorySetup] and [MachineSetup] share.
record RepositorySteps(InitContext context) {
  /// @param existing the keys of the configuration or of an earlier kit, which are never replaced
  static RecoveryKit kit(
      List<String> locations,
      Optional<WritingKeys> existing,
      KeyChoice choice,
      RecoveryKit.Setup setup) {
    if (existing.isPresent()) {
      if (choice instanceof KeyChoice.Recipients) {
        throw new KeyRequestException(KeyRequestException.Reason.RECIPIENTS_BESIDE_EXISTING_KEYS);
      }
      if (choice instanceof KeyChoice.Unencrypted) {
        throw new KeyRequestException(KeyRequestException.Reason.DECLINED_BESIDE_EXISTING_KEYS);
      }
      return new RecoveryKit(locations, existing, Optional.empty(), setup);
    }
    return switch (choice) {
      case KeyChoice.Unencrypted() ->
          new RecoveryKit(locations, Optional.empty(), Optional.empty(), setup);
      case KeyChoice.Recipients(List<String> publicKeys) ->
          new RecoveryKit(locations, Optional.of(newKeys(publicKeys)), Optional.empty(), setup);
      case KeyChoice.NewPair() -> {
        Keys.Pair pair = Keys.newPair();
        yield new RecoveryKit(
            locations,
            Optional.of(newKeys(List.of(pair.recipient()))),
            Optional.of(pair.identity()),
            setup);
      }
    };
  }

  private static WritingKeys newKeys(List<String> recipients) {
    if (recipients.isEmpty()) {
      throw new KeyRequestException(KeyRequestException.Reason.NO_RECIPIENT);
    }
    return new WritingKeys(recipients, Keys.newLinkKey());
  }

  Keys keys(RecoveryKit kit) {
    return kit.keys().map(context.caller()::parseKeys).orElse(Keys.NONE);
  }

  /// Refuses a store that has a repository, because a kit with new keys could not open its backups.
  static void requireUnused(ObjectStore store) throws IOException {
    if (store.exists(Repository.MARK)
        || store.list("").stream()
            .anyMatch(entry -> entry.name().matches("[^/]+/[^/]+/" + Head.NAME))) {
      throw new RefusedException(
          store.location()
              + " already has a repository, which cannot get new keys; it stays as it is",
          "go on with the recovery kit of its first init, or name another place");
    }
  }

  void probe(ObjectStore store) throws IOException {
    context.probe(store);
    if (Stores.findUnusedLock(store).equals(Optional.of(UnusedLock.LOCKS_NOTHING))) {
      context.note(
          "the bucket has Object Lock, but no file is locked, because the location lacks lock and lock-days; see docs/backup/storage.md#s3");
    }
  }

  void initialize(RepositoryPlace place, RecoveryKit kit) throws IOException {
    place.repository().initialize(context.clock().instant());
    context.report(new InitRemark.RepositoryReady(place, kit.keys().isPresent()));
  }

  void noteCost(ObjectStore store, Optional<Settings> settings) {
    if (MonthlyUse.mayBeBilled(store)) {
      MonthlyUse use =
          settings.isPresent()
              ? MonthlyUse.ofNewRepository(settings.get())
              : MonthlyUse.ofNewRepository();
      boolean hasNoClusters =
          settings.filter(all -> all.configured().names().isEmpty()).isPresent();
      context.note((hasNoClusters ? "for each cluster, " : "") + use.describeCost());
      settings.flatMap(all -> new RetentionNotes(all, use).findSize()).ifPresent(context::note);
    }
  }
}
