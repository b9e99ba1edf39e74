package io.fireweed.setup.init;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.copy.CopyReport;
import io.fireweed.archive.copy.KnownCopy;
import io.fireweed.archive.copy.Route;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.repository.KitText;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.CopySettings;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsEdit;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.setup.discover.StoreVariables;
import io.fireweed.store.Locations;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import io.fireweed.store.UnusedLock;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Sets up a machine that keeps a protected copy: the first copy, the configuration and the agent.
/// Each step may be repeated.
public final class CopySetup {
  /// The copy to keep. Locations and paths are absolute.
  ///
  /// @param kit the recovery kit with which the agent drills the copy
  /// @param keysElsewhere whether a new configuration says that of the API servers' keys
  /// @param mayReplace whether an existing configuration gets these two locations
  public record Request(
      String from,
      String to,
      Optional<Path> kit,
      Optional<String> machineId,
      boolean keysElsewhere,
      boolean mayReplace,
      boolean enablesAgent) {}

  /// The steps that the first copy shares with the command `copy`.
  public interface Caller {
    Persistence persistence();

    Route route(ObjectStore source, ObjectStore destination, long bytesPerSecond);

    CopyReport copy(Route route) throws IOException;

    /// Hears of the finished copy, before the configuration is published.
    void copied(Route route, CopyReport report);

    KnownCopy knownCopy(Settings settings);
  }

  /// The first copy, and whether an existing configuration has got new locations.
  public record Result(CopyReport copy, boolean hasReplaced) {}

  private final InitContext context;
  private final Request request;
  private final Caller caller;

  public CopySetup(InitContext context, Request request, Caller caller) {
    this.context = context;
    this.request = request;
    this.caller = caller;
  }

  /// {@return the new configuration without its secrets; nothing if the machine already has one}
  public Optional<String> preview() throws IOException {
    return findSettings().isPresent()
        ? Optional.empty()
        : Optional.of(draft(ConfigurationText.forPreview(context)));
  }

  public Result run() throws IOException {
    Optional<Settings> settings = findSettings();
    boolean replaces = settings.isPresent() && request.mayReplace();
    CopyReport report;
    if (settings.isEmpty()) {
      report = configure();
    } else if (replaces) {
      report = replace(settings.get());
    } else {
      context.report(new InitRemark.ConfigurationKept());
      report = copy(settings);
    }
    Settings written = context.caller().readSettings();
    caller.knownCopy(written).remember();
    if (written.agent().drill().isEmpty()) {
      context.note(
          "the copy is not drilled; for that, set encryption.identity-file and drill: on in "
              + context.configuration().path());
    }
    if (request.enablesAgent()) {
      if (replaces) {
        context.agent().restartIfRunning();
      }
      context.startAgent();
    }
    return new Result(report, replaces);
  }

  private Optional<Settings> findSettings() throws IOException {
    return context.configuration().isFilledIn()
        ? Optional.of(requireFittingSetUp())
        : Optional.empty();
  }

  private Settings requireFittingSetUp() throws IOException {
    Settings settings = context.caller().readSettings();
    Optional<CopySettings> copy = settings.agent().copy();
    if (copy.isEmpty()) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          context.configuration().name()
              + " is already set up, but not for a copy; it was not changed",
          "keep the copy on a machine outside the cluster, or name another file with -c");
    }
    if (!request.mayReplace()
        && !(Locations.isSame(settings.repository(), request.to())
            && Locations.isSame(copy.get().from(), request.from()))) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          context.configuration().name()
              + " is already set up for another copy; it was not changed",
          "add --replace to go on with the new copy, which leaves the files of the old one alone; for a second copy, name another file with -c");
    }
    return settings;
  }

  /// The configuration is published after the first copy, so a refused destination leaves none.
  private CopyReport configure() throws IOException {
    String text = draft(ConfigurationText.forFile(context));
    CopyReport report;
    try (AtomicFile configuration = context.configuration().stage(text)) {
      report = copy(Optional.empty());
      configuration.publish();
    }
    context.report(new InitRemark.ConfigurationWritten());
    return report;
  }

  /// Makes the first copy with the changed configuration, and only then publishes the change.
  private CopyReport replace(Settings old) throws IOException {
    Path file = context.configuration().path().toRealPath();
    SettingsEdit edit =
        withNewPlaces(
            SettingsEdit.of(context.configuration().path(), Bytes.of(Files.readAllBytes(file))));
    Settings settings =
        context.caller().readConfiguration((_, environment) -> edit.read(environment));
    CopyReport report;
    try (AtomicFile configuration = AtomicFile.replacing(LocalDisk.allowingShares(), file)) {
      configuration.file().write(edit.content().buffer(), 0);
      FileOwner.copyWithMode(file, configuration.file().path());
      report = copy(Optional.of(settings));
      configuration.publish();
    }
    context.report(new InitRemark.PlacesReplaced());
    if (!Locations.isSame(old.repository(), request.to())) {
      context.note(
          "the agent no longer renews the locks of %s, or deletes its files"
              .formatted(context.caller().findShowable(old.repository()).orElse("the old copy")));
    }
    return report;
  }

  /// The shell may have the credentials of the cluster's machines. So the copy keeps the
  /// credentials that the configuration has for its kind of store.
  private SettingsEdit withNewPlaces(SettingsEdit old) {
    Set<String> warnings = new TreeSet<>();
    Map<String, String> shell = context.shell();
    Map<String, String> ofSource =
        StoreVariables.chooseOverriding(
            request.from(), shell, StoreVariables.OF_THE_UNITS, warnings::add);
    if (ofSource.keySet().stream().noneMatch(StoreVariables::isOfAStore)) {
      ofSource = Map.of();
    }
    Map<String, String> ofCopy =
        old.variables().stream().anyMatch(name -> StoreVariables.isOfStoreAt(request.to(), name))
            ? Map.of()
            : StoreVariables.choose(
                request.to(), shell, StoreVariables.OF_THE_UNITS, warnings::add);
    warnings.forEach(context::warn);
    context.noteVariables(
        Stream.concat(ofSource.keySet().stream(), ofCopy.keySet().stream()).distinct().toList());
    SettingsEdit edit =
        old.withRepository(request.to())
            .withCopySource(request.from(), ofSource)
            .withVariables(_ -> false, ofCopy);
    Optional<Path> kit = request.kit();
    return kit.isPresent() ? edit.withIdentityFile(kit.get()) : edit;
  }

  private CopyReport copy(Optional<Settings> settings) throws IOException {
    Map<String, String> shell = context.shell();
    Optional<CopySettings> section = settings.flatMap(all -> all.agent().copy());
    Persistence patient = caller.persistence();
    try (ObjectStore source =
            Stores.open(
                request.from(), section.map(CopySettings::environment).orElse(shell), patient);
        ObjectStore copy =
            Stores.open(request.to(), settings.map(Settings::environment).orElse(shell), patient)) {
      Route route =
          caller.route(source, copy, section.map(CopySettings::bytesPerSecond).orElse(0L));
      CopyReport report = caller.copy(route);
      context.probe(copy);
      Stores.findUnusedLock(copy).ifPresent(this::warnOfUnusedLock);
      caller.copied(route, report);
      return report;
    }
  }

  private void warnOfUnusedLock(UnusedLock lock) {
    Finding warning =
        new Finding(
            Code.STORAGE_MISCONFIGURED,
            "the bucket of the copy has Object Lock, but its location lacks lock and lock-days, so "
                + switch (lock) {
                  case LOCKS_NOTHING -> "no file is locked";
                  case LOCKS_BY_DEFAULT ->
                      "the agent does not renew the locks, and they end after the bucket's default retention";
                },
            "add parameters such as lock=compliance&lock-days=14 to repository in %s, and restart the agent"
                .formatted(context.configuration().path()));
    context.warn(warning);
  }

  /// {@return the configuration for the clusters that the source has now}
  private String draft(ConfigurationText parts) throws IOException {
    Optional<Path> kit = request.kit();
    StringBuilder yaml =
        new StringBuilder(
            "# This machine keeps a protected copy. No etcd machine may have its credentials.\n");
    yaml.append(ConfigurationDraft.line("repository", parts.location(request.to())))
        .append("copy:\n")
        .append(ConfigurationDraft.line("  from", parts.location(request.from())));
    yaml.append("  keep: ").append(CopySettings.USUAL_KEEP.toDays()).append("d\nclusters:\n");
    try (OpenRepository source =
        OpenRepository.of(
            request.from(),
            Optional.empty(),
            context.shell(),
            kit.isPresent() ? List.of(KitText.read(kit.get())) : List.of(),
            Optional.empty(),
            Persistence.NONE)) {
      Keys keys = source.repository().keys();
      if (kit.isPresent() && !(keys.hasIdentity() && keys.hasLinkKey())) {
        throw new RefusedException(
            Code.KEYS_NEEDED,
            kit.get() + " lacks the secret key or the link key, and a drill needs both",
            "name the recovery kit; if you use your own age key, append it to a copy of the kit that only this machine has");
      }
      Catalog catalog = source.recentCatalog();
      for (String name : catalog.clusters()) {
        yaml.append(ConfigurationDraft.line("  - name", name))
            .append(request.keysElsewhere() ? "    api-server-keys: elsewhere\n" : "");
      }
      boolean isEncrypted =
          catalog.folders().stream()
              .flatMap(folder -> folder.findNewest().stream())
              .anyMatch(ObjectName::isEncrypted);
      yaml.append(isEncrypted && kit.isEmpty() ? "drill: off\n" : "drill: {every: 24h}\n");
    }
    kit.map(ConfigurationText::encryptionSection).ifPresent(yaml::append);
    request.machineId().map(ConfigurationText::machineIdLine).ifPresent(yaml::append);
    return yaml + parts.environmentSection(List.of(request.from(), request.to()));
  }
}
