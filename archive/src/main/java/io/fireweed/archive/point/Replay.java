package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Route;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads one route from its base on, checking every object and link, and hears its witnesses.
///
/// Rows are not kept: only a [RowLedger] of them, which is compacted as the cluster was.
final class Replay implements AutoCloseable {
  /// A lease that lives at a revision is in the surroundings just before or after it, or in none.
  private static final int SURROUNDINGS_KEPT = 3;

  private final Repository repository;
  private final Way way;
  private final Route route;
  private final Optional<TickRows> ticks;

  private final Scratch scratch;
  private final UnpackedBase base;
  private final SnapshotImage image;
  private final ReadTx tx;
  private final Fetcher fetcher;
  private final RowLedger ledger = new RowLedger();
  private final Testimony testimony;
  private final Deque<ObjectName> witnesses;
  private final Deque<Surroundings> recent = new ArrayDeque<>();
  private final List<String> damagedWitnesses = new ArrayList<>();
  private Surroundings surroundings;
  private Bytes link;
  private String accounts;

  /// Those that the cluster had at the end of the last segment that lies before the point.
  private String accountsSeen;

  /// @throws Unusable if the base or a tick is
  Replay(Repository repository, Way way, Scratch scratch, Progress progress) throws IOException {
    this.repository = repository;
    this.way = way;
    this.route = way.route();
    try {
      this.ticks = TickRows.find(repository, way, scratch);
    } catch (IOException | RuntimeException failure) {
      ledger.close();
      throw failure;
    }
    this.scratch = scratch;
    this.witnesses = new ArrayDeque<>(route.witnesses());
    List<ObjectName> small =
        Stream.of(route.segments(), route.beyond(), route.witnesses())
            .flatMap(List::stream)
            .sorted(ObjectName.ORDER)
            .toList();
    try {
      this.base =
          UnpackedBase.of(
              repository,
              route.folder(),
              route.base(),
              scratch,
              route.folder().sizeBytes(small),
              progress);
      route
          .folder()
          .requireOwn(base.label(), repository.where(route.folder().path() + route.base()));
      this.link = base.label().bytes("link");
      this.accounts = base.label().text("accounts");
      this.accountsSeen = accounts;
      this.testimony = new Testimony(base.label().number("member"));
      this.image = SnapshotImage.open(scratch.disk(), base.file());
      this.tx = image.db().read();
      this.surroundings = Surroundings.of(tx);
    } catch (CorruptException | NotFoundException damaged) {
      ledger.close();
      throw new Unusable(route.base(), damaged.getMessage());
    }
    this.fetcher = new Fetcher(repository, route.folder(), scratch);
    fetcher.begin(small);
  }

  /// @throws Unusable if a segment is
  void run(PointRequest.Shape shape, Progress progress) throws IOException {
    ledger.addAll(tx);
    recent.add(surroundings);
    hear(route.base());
    int compactedCount = ledger.rowCount();
    for (ObjectName name :
        Stream.concat(route.segments().stream(), route.beyond().stream()).toList()) {
      try (OpenObject object = fetcher.open(name)) {
        read(name, object);
      } catch (CorruptException | NotFoundException damaged) {
        throw new Unusable(name, damaged.getMessage());
      }
      hear(name);
      if (shape != PointRequest.Shape.WITH_HISTORY && ledger.rowCount() > 2L * compactedCount) {
        ledger.compact(surroundings.compactRevision());
        compactedCount = ledger.rowCount();
      }
      progress.update(
          "reading segments",
          Math.min(name.to(), route.revision()) - route.base().to(),
          route.revision() - route.base().to(),
          Progress.Unit.REVISIONS);
    }
    if (ticks.isPresent()) {
      Position _ = ticks.get().replay(ledger::add);
    }
  }

  private void read(ObjectName name, OpenObject object) throws IOException {
    requireLink(object, "link-before");
    SegmentReader reader = new SegmentReader(object, repository.keys());
    reader.finish(ledger::add);
    link = object.label().bytes("link");
    if (name.from() < route.revision() || name.to() == route.revision()) {
      accounts = object.label().text("accounts");
      recent.add(reader.surroundings());
      if (recent.size() > SURROUNDINGS_KEPT) {
        recent.remove();
      }
      if (name.to() <= route.revision()) {
        surroundings = recent.getLast();
        accountsSeen = object.label().find("accounts-seen").orElse(accounts);
      }
    }
  }

  private void hear(ObjectName reached) throws IOException {
    while (!witnesses.isEmpty() && witnesses.element().to() <= reached.to()) {
      ObjectName name = witnesses.remove();
      try (OpenObject object = fetcher.open(name)) {
        object.finish();
        requireLink(object, "link");
        testimony.hear(name, Witness.of(object.label()), ledger, object.where());
      } catch (CorruptException | NotFoundException damaged) {
        if (name.has(Witness.Verdict.DIFFERS)) {
          throw Unusable.disputed(
              reached, "a witness that differed cannot be read: " + damaged.getMessage());
        }
        damagedWitnesses.add(String.valueOf(damaged.getMessage()));
      }
    }
  }

  private void requireLink(OpenObject object, String field) {
    Bytes found = object.label().bytes(field);
    if (!found.equals(link)) {
      throw new CorruptException(
          object.where() + ": " + field + " expected " + link.toHex() + ", found " + found.toHex());
    }
  }

  /// Hands over the rows of the route's segments once more, except segments of which a compaction
  /// left nothing.
  ///
  /// Which rows a db keeps is known only at the end of the route. They are unpacked again from the
  /// downloads, and the store is not asked: keeping them unpacked would take as long, and several
  /// times the room.
  void readSegmentsAgain(RowSource.Sink sink) throws IOException {
    for (ObjectName name : route.segments()) {
      if (!ledger.holdsAnyOf(name.from(), name.to())) {
        continue;
      }
      try (OpenObject object = fetcher.open(name)) {
        new SegmentReader(object, repository.keys()).readAgain(sink);
      }
    }
    if (ticks.isPresent()) {
      Position _ = ticks.get().replay(sink);
    }
  }

  Way way() {
    return way;
  }

  /// {@return that of the route, or the one that ticks lead to}
  long revision() {
    return way.revision();
  }

  Optional<TickRows> ticks() {
    return ticks;
  }

  Route route() {
    return route;
  }

  ReadTx base() {
    return tx;
  }

  RowLedger ledger() {
    return ledger;
  }

  Testimony testimony() {
    return testimony;
  }

  List<String> damagedWitnesses() {
    return List.copyOf(damagedWitnesses);
  }

  /// {@return the last that were read at or before the route's revision}
  Surroundings surroundings() {
    return surroundings;
  }

  /// {@return the granted seconds of the leases around the route's revision}
  Map<Long, Long> knownLeases() {
    Map<Long, Long> known = new HashMap<>(Surroundings.of(tx).leases());
    recent.forEach(around -> known.putAll(around.leases()));
    ticks.ifPresent(rows -> known.putAll(rows.leases()));
    return known;
  }

  String baseAccounts() {
    return base.label().text("accounts");
  }

  String baseVersion() {
    return base.label().text("version");
  }

  /// {@return whether a run had seen other users or roles than the base has, by the route's
  /// revision}
  boolean lacksAccounts() {
    return !accounts.equals(baseAccounts()) || !accountsSeen.equals(baseAccounts());
  }

  @Override
  public void close() throws IOException {
    try (fetcher;
        image;
        tx;
        ledger) {
      scratch.disk().delete(base.file());
    }
  }
}
