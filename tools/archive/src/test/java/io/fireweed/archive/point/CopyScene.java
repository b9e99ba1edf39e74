package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.copy.Bandwidth;
import io.fireweed.archive.copy.Copier;
import io.fireweed.archive.copy.CopyRetention;
import io.fireweed.archive.copy.LargeExpiry;
import io.fireweed.archive.copy.Route;
import io.fireweed.archive.copy.SourceAlarm;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.archive.retention.Keep;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A model cluster with encrypted backups, and a copier without keys that has copied them once.
final class CopyScene implements AutoCloseable {
  static final Duration KEEP = Duration.ofDays(3);

  final ModelSite site;
  final ModelSite copy;
  final ModelMachine a;
  final Route route;
  Copier copier;

  /// How many more writes and deletions succeed in a destination.
  int changesLeft = Integer.MAX_VALUE;

  CopyScene(Path folder) throws IOException {
    site = new ModelSite(Files.createTempDirectory(folder, "site"), ModelSite.Secrecy.ENCRYPTED);
    copy = emptySite();
    a = site.machine("a", site.write(new ModelCluster(1), 2)).asAgent();
    advance(a);
    route = route(site, copy);
    restart();
    requireNoAlarm();
  }

  ModelSite emptySite() throws IOException {
    ModelSite empty = new ModelSite(site.scratch, ModelSite.Secrecy.ENCRYPTED);
    empty.store.delete(Repository.MARK);
    return empty;
  }

  Route route(ModelSite from, ModelSite to) {
    return new Route(
        new Gate(
            "source",
            from.store,
            () -> {
              throw new AssertionError("the source was changed");
            }),
        new Gate(
            "destination",
            to.store,
            () -> {
              if (--changesLeft < 0) {
                throw new UnavailableException("interrupted");
              }
            }),
        site.scratch,
        new Bandwidth(() -> 0));
  }

  void restart() {
    copier = new Copier(() -> site.now);
    changesLeft = Integer.MAX_VALUE;
  }

  void advance(ModelMachine machine) throws IOException {
    site.write(machine.cluster, 2);
    machine.save();
  }

  void startChain(ModelMachine machine) throws IOException {
    advance(machine);
    machine.cluster.compact();
    machine.save(ModelMachine.Run.WITH_BASE);
  }

  /// {@return the text of the alarm after a comparison, or an empty text}
  String compare() throws IOException {
    site.pass(Duration.ofSeconds(1));
    return copier.compare(route, Progress.NONE).problem().map(Finding::message).orElse("");
  }

  /// One round of the agent, with the comparison that it may ask for.
  void follow() throws IOException {
    if (copier.follow(route)) {
      compare();
    }
  }

  SourceAlarm alarm() throws IOException {
    return SourceAlarm.find(copy.store).orElseThrow();
  }

  void requireNoAlarm() throws IOException {
    assertThat(compare()).isEmpty();
  }

  List<LargeExpiry> expiries() throws IOException {
    return LargeExpiry.openIn(copy.store);
  }

  void expireSource(Keep keep) throws IOException {
    Catalog catalog = Catalog.read(site.writing, "");
    Expiry expiry = new Expiry(catalog, site.now);
    for (Folder folder : catalog.folders()) {
      expiry.apply(expiry.plan(folder, keep));
    }
  }

  long expireCopy() throws IOException {
    return CopyRetention.apply(route, KEEP, site.now);
  }

  ModelSite.Answer restore(ModelSite from, Moment moment, Optional<String> history)
      throws IOException {
    from.sources.putAll(site.sources);
    from.tickSources.putAll(site.tickSources);
    from.savedAccounts.putAll(site.savedAccounts);
    return from.restore(moment, history);
  }

  ModelSite.Answer latest(ModelSite from) throws IOException {
    return restore(from, new Moment.Latest(), Optional.empty());
  }

  /// {@return all files but the copier's records}
  static Map<String, Bytes> files(ModelSite of) {
    return of.store.names("^[^.]").stream()
        .collect(Collectors.toMap(name -> name, of.store::content));
  }

  @Override
  public void close() throws IOException {
    site.close();
  }

  /// Lets the changes of a store fail.
  private record Gate(String location, AgingStore store, Runnable beforeChange)
      implements ObjectStore {
    @Override
    public List<Entry> list(String folder) {
      return store.list(folder);
    }

    @Override
    public boolean exists(String name) {
      return store.exists(name);
    }

    @Override
    public InputStream open(String name) {
      return store.open(name);
    }

    @Override
    public void put(String name, Path file) throws IOException {
      put(name, Bytes.of(Files.readAllBytes(file)));
    }

    @Override
    public void put(String name, Bytes content) {
      beforeChange.run();
      store.put(name, content);
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) {
      beforeChange.run();
      return store.putIfAbsent(name, content);
    }

    @Override
    public void delete(String name) {
      beforeChange.run();
      store.delete(name);
    }

    @Override
    public void close() {}
  }
}
