package io.fireweed.it.fuzz;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.DbGrowth;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Learner;
import io.fireweed.archive.pin.Pins;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.fault.Fault;
import io.fireweed.it.fuzz.ChangedRepository.Recordings;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The names, heads, records and pins of a repository, as commands read them to show its state and
/// to choose a restore point.
public final class RepositoryFuzzTarget implements FuzzTarget {
  private static final Instant NOW = Instant.parse("2027-01-02T00:00:00Z");
  private static final List<Moment> MOMENTS =
      List.of(
          new Moment.Latest(),
          new Moment.Proven(),
          new Moment.AtRevision(6),
          new Moment.AtTime(Instant.parse("2026-12-01T00:00:05Z")),
          new Moment.Pinned("kept"));

  private final Recordings recordings;

  public RepositoryFuzzTarget() throws IOException {
    recordings =
        Recordings.of(
            Seeds.REPOSITORIES + "repository-1.zip",
            Seeds.REPOSITORIES + "repository-1-ticks.zip",
            Seeds.REPOSITORIES + "repository-1-proofs.zip",
            Seeds.REPOSITORIES + "repository-1-import",
            "tools/archive/src/test/resources/repository-1-flags",
            "tools/recovery/src/test/resources/plan-1-amended");
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    return recordings.seeds(path -> path.matches("prod/.*|plans/pin-.*"));
  }

  @Override
  public List<Reader> readers() {
    return List.of(input -> read(recordings.changedBy(input)));
  }

  private static void read(ChangedRepository changed) throws IOException {
    new Pins(changed.repository()).list();
    Catalog catalog = Catalog.read(changed.repository(), "");
    for (Folder folder : catalog.folders()) {
      if (folder.head().isPresent()) {
        readFields(folder.head().get());
      }
    }
    Overview.of(catalog, NOW, Optional.empty()).problems();
    for (Moment moment : MOMENTS) {
      choose(catalog, moment);
    }
  }

  /// A head decodes a field when it is asked for it.
  private static void readFields(Head head) {
    head.dissenters();
    head.findAgreedBeforeDissent();
    head.sources();
    head.apart();
    head.side();
    head.addresses();
    head.members();
    head.alarms();
    head.tips();
    head.named();
    head.findFill();
    head.findFingerprint();
    head.findBaseUsers();
    head.findKnownAuthRevision();
    head.findBaseNeededSince();
    head.lastProofOrBase();
    DbGrowth.of(head).findForecast(1L << 31, NOW);
    EtcdWarning.allIn(head);
    Learner.allIn(head);
  }

  private static void choose(Catalog catalog, Moment moment) throws IOException {
    try {
      PointRequest request =
          new PointRequest(
              moment, Optional.empty(), PointRequest.Shape.AS_IT_WAS, PointRequest.Dissent.REFUSED);
      PointBuilder.locate(catalog, request.withPin(catalog));
    } catch (Fault refused) {
      // Most recordings lack some of the moments, and the next one may be there.
    }
  }
}
