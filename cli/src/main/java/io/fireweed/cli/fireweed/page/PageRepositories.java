package io.fireweed.cli.fireweed.page;

import io.fireweed.agent.page.ConfiguredRoster;
import io.fireweed.agent.page.Shelf;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.PipedInputs;
import io.fireweed.cli.fireweed.flags.ClusterFlags;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.CallContext;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.hint.UndoCommand;
import io.fireweed.format.text.RawWords;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Locations;
import io.fireweed.store.Persistence;
import io.fireweed.undo.changes.CommandWords;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The repositories that `fireweed ui` shows: that of the call, or all of the configuration.
final class PageRepositories implements Closeable {
  private static final Set<String> FILE_FLAGS =
      Set.of(
          Configuration.FLAG,
          "cacert",
          "cert",
          ClusterFlags.BESIDE_KEYS.keyFlag(),
          ClusterFlags.USUAL.keyFlag());

  private final List<Shelf> all = new ArrayList<>();

  PageRepositories(Invocation typed) throws IOException {
    Invocation call = anywhere(typed);
    // Flags that cannot be handed on are refused now.
    CommandWords _ = UndoCommand.of(call);
    try {
      if (call.arguments().isEmpty()) {
        openConfigured(call);
      } else {
        all.add(
            new Shelf(
                RepositoryFlags.open(call),
                List::of,
                cluster ->
                    voice(
                        cluster.isEmpty()
                            ? call
                            : Hints.with(Map.of(RepositoryFlags.CLUSTER, cluster), call),
                        Optional::empty)));
      }
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private void openConfigured(Invocation call) throws IOException {
    Settings settings = Configuration.read(call);
    ConfiguredRoster configured = new ConfiguredRoster(settings, MachineFlag.id(call, settings));
    List<String> chosen =
        call.findText(RepositoryFlags.CLUSTER).filter(name -> !name.isEmpty()).isPresent()
            ? RepositoryFlags.clusterNames(call, settings)
            : List.of();
    for (String location :
        call.isOn(Configuration.SECOND)
            ? List.of(settings.repository())
            : settings.repositories()) {
      OpenRepository open =
          RepositoryFlags.open(
              call, Optional.of(location), Optional.of(settings), Persistence.NONE);
      all.add(
          new Shelf(
              // A folder with one cluster may get more.
              chosen.isEmpty() && settings.configured().areSeveral()
                  ? new OpenRepository(open.repository(), Optional.empty())
                  : open,
              chosen.isEmpty() ? configured : () -> chosen,
              name ->
                  voice(
                      Hints.about(settings, name, location, call),
                      // The agent of the demo is in this process, where its lock cannot be tried.
                      call.isOn("demo")
                          ? Optional::empty
                          : configured.informant(name, open.repository()))));
    }
  }

  private static Shelf.Voice voice(Invocation call, Shelf.Informant agent) {
    CommandWords words = UndoCommand.of(call);
    // The configuration names its repository, which makes for short commands.
    return new Shelf.Voice(
        call.arguments().isEmpty()
            ? new CommandWords("", words.repositoryFlags(), words.clusterFlags())
            : words,
        hint -> Hints.filled(call, hint),
        agent);
  }

  /// {@return the call with absolute paths, since its commands are pasted into any directory}
  private static Invocation anywhere(Invocation call) {
    Map<String, String> files = new HashMap<>();
    new CallContext(call)
        .identities()
        .forEach(kit -> files.merge(RepositoryFlags.IDENTITY, absolute(kit), Flag::joinRepeated));
    Kits.names(call, call.terminal().environment()).stream()
        .filter(PipedInputs::isPipe)
        .forEach(pipe -> files.merge(RepositoryFlags.IDENTITY, pipe, Flag::joinRepeated));
    FILE_FLAGS.stream()
        .filter(call::isGiven)
        .forEach(flag -> files.put(flag, absolute(call.text(flag))));
    List<String> places =
        call.arguments().stream()
            .map(place -> place.replaceFirst("^file:(?!/)", ""))
            .map(place -> place.isEmpty() || Locations.isLocation(place) ? place : absolute(place))
            .toList();
    return new Invocation(
        call.path(), places, call.afterDash(), Hints.with(files, call).flags(), call.terminal());
  }

  private static String absolute(String path) {
    return RawWords.path(path).toAbsolutePath().toString();
  }

  List<Shelf> all() {
    return List.copyOf(all);
  }

  @Override
  public void close() throws IOException {
    for (Shelf shelf : all) {
      shelf.repository().close();
    }
  }
}
