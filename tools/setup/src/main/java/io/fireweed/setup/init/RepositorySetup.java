package io.fireweed.setup.init;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.settings.KeysAddition;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.kit.RecoveryKit;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Makes a repository and its recovery kit. A repository that exists stays as it is.
///
/// The recovery kit is handed over before the repository is marked with its keys, so no failure
/// leaves a repository whose keys nobody has.
public final class RepositorySetup {
  /// The repository to make.
  ///
  /// @param second the location of a second repository, which gets the same keys
  /// @param settings the configuration that gives credentials and keys
  /// @param addsKeys whether new keys for writing are added to the configuration
  public record Request(
      String location,
      Optional<String> second,
      Optional<Settings> settings,
      KeyChoice keys,
      boolean addsKeys) {}

  /// What was made.
  ///
  /// @param isNew whether the first repository was made now
  /// @param areKeysOnlyInKit whether there are new keys that the configuration still lacks
  public record Result(boolean isNew, boolean areKeysOnlyInKit) {}

  private final InitContext context;
  private final Request request;
  private final RepositorySteps steps;

  public RepositorySetup(InitContext context, Request request) {
    this.context = context;
    this.request = request;
    this.steps = new RepositorySteps(context);
  }

  public Result run(KitReceiver receiver) throws IOException {
    Optional<WritingKeys> configured =
        request.settings().filter(given -> given.keys().hasLinkKey()).isPresent()
            ? context.caller().readConfiguration(WritingKeys::find)
            : Optional.empty();
    Optional<String> second = request.second();
    Map<String, String> environment =
        request.settings().map(Settings::environment).orElse(context.shell());
    try (ObjectStore store = Stores.open(request.location(), environment);
        ObjectStore other = second.isPresent() ? Stores.open(second.get(), environment) : null) {
      return make(other == null ? List.of(store) : List.of(store, other), configured, receiver);
    }
  }

  private Result make(
      List<ObjectStore> stores, Optional<WritingKeys> configured, KitReceiver receiver)
      throws IOException {
    RecoveryKit kit =
        RepositorySteps.kit(
            stores.stream().map(ObjectStore::location).toList(),
            configured,
            request.keys(),
            kitSetup());
    Keys keys = steps.keys(kit);
    boolean hasNewKeys = configured.isEmpty() && kit.keys().isPresent();
    if (hasNewKeys) {
      for (ObjectStore store : stores) {
        RepositorySteps.requireUnused(store);
      }
    }
    Optional<KeysAddition> addition =
        request.addsKeys() && configured.isEmpty() ? Optional.of(addition(kit)) : Optional.empty();
    List<RepositoryPlace> places = new ArrayList<>();
    for (ObjectStore store : stores) {
      places.add(RepositoryPlace.of(new Repository(store, keys)));
      steps.probe(store);
    }
    receiver.receive(kit, places);
    if (addition.isPresent()) {
      addition.get().write();
      context.report(new InitRemark.KeysAdded());
    }
    for (RepositoryPlace place : places) {
      steps.initialize(place, kit);
      steps.noteCost(place.repository().store(), request.settings());
    }
    return new Result(places.getFirst().isNew(), hasNewKeys && addition.isEmpty());
  }

  private RecoveryKit.Setup kitSetup() {
    return request.settings().flatMap(Settings::kubeadm).isPresent()
        ? RecoveryKit.Setup.KUBEADM
        : RecoveryKit.Setup.ANY_ETCD;
  }

  private KeysAddition addition(RecoveryKit kit) throws IOException {
    if (kit.keys().isEmpty()) {
      throw new KeyRequestException(KeyRequestException.Reason.NO_KEYS_TO_ADD);
    }
    if (!request.settings().orElseThrow().repository().equals(request.location())) {
      throw new KeyRequestException(KeyRequestException.Reason.NOT_THE_CONFIGURED_REPOSITORY);
    }
    return context
        .caller()
        .readConfiguration(
            (file, environment) -> KeysAddition.of(file, environment, kit.keys().orElseThrow()));
  }
}
