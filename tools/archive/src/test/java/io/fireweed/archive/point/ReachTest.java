package io.fireweed.archive.point;

import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.Reach;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.point.ModelSite.Answer;
import io.fireweed.archive.retention.Expiry;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How far back any moment can be restored, and what a time before that gives.
@Tag("backup")
class ReachTest extends ModelScene {
  private final List<Moment.AtTime> times = new ArrayList<>();

  /// Saves writes for some hours, and then a base. Returns the time of the first machine's base.
  private Instant saveChain(ModelMachine... machines) throws IOException {
    for (int run = 0; run < 3; run++) {
      site.pass(Duration.ofHours(2));
      times.add(site.mark());
      site.write(machines[0].cluster, 2);
      for (ModelMachine machine : machines) {
        machine.save();
      }
    }
    machines[0].cluster.compact();
    site.write(machines[0].cluster, 1);
    for (ModelMachine machine : machines) {
      machine.save(ModelMachine.Run.WITH_BASE);
    }
    return baseTime(machines[0]);
  }

  private static Instant baseTime(ModelMachine machine) {
    return machine.head.orElseThrow().base().timeOrEpoch();
  }

  private Optional<Instant> since(Catalog catalog) throws IOException {
    return reach(catalog).map(Reach::since);
  }

  private Optional<Reach> reach(Catalog catalog) throws IOException {
    return Reach.find(catalog, Overview.ofAnyAge(catalog, site.now));
  }

  /// The full listing and a listing in parts of any size must agree.
  private Optional<Instant> findEndOfLastBreak() throws IOException {
    String history = a.head.orElseThrow().history();
    Optional<Instant> end = Reach.findEndOfLastBreak(site.catalog(), history, 1);
    for (long partCount : List.of(1L, 8L, 1_000L)) {
      assertThat(Reach.findEndOfLastBreak(new BothListings(site).recent(), history, partCount))
          .as("in parts of %d", partCount)
          .isEqualTo(end);
    }
    return end;
  }

  /// Replaces the cluster an hour after its last backup, and saves the new one.
  private Reach.Outage restore(Answer.Point point) throws IOException {
    Instant last = baseTime(a);
    site.pass(Duration.ofHours(1));
    a.cluster = site.restored(point, 1_000);
    return new Reach.Outage(last, baseTime(a.save()));
  }

  /// Both listings must state the reach, and every time in it must restore without a loss.
  private void requireReach(Instant expected) throws IOException {
    assertThat(since(site.catalog())).contains(expected);
    assertThat(since(new BothListings(site).recent())).contains(expected);
    times.add(new Moment.AtTime(expected));
    for (Moment.AtTime time : times) {
      if (!time.time().isBefore(expected)) {
        assertThat(point(at(time)).losses()).as("%s", time).isEmpty();
      }
    }
  }

  private String failure(Moment moment) throws IOException {
    assertThat(at(moment)).isInstanceOf(Answer.Failed.class);
    return ((Answer.Failed) at(moment)).told();
  }

  private void loseSegment(int index) throws IOException {
    site.store.delete(site.store.names(a.path() + "segment-").get(index));
  }

  @Test
  void theReachBeginsWithTheFirstBase() throws IOException {
    Instant first = baseTime(a);
    saveChain(a);
    saveChain(a);
    requireReach(first);
    assertThat(findEndOfLastBreak()).isEmpty();
  }

  @Test
  void expiryEndsTheReachOnceItHasDeleted() throws IOException {
    Instant first = baseTime(a);
    saveChain(a);
    Instant kept = saveChain(a);
    saveChain(a);
    site.expire(2, change -> change);
    requireReach(first);

    site.expire(2, Expiry.Change::atOnce);

    requireReach(kept);
    assertThat(findEndOfLastBreak()).isEmpty();
    assertThat(failure(times.getFirst())).contains("have expired; the next point is revision 17");
    assertThat(failure(new Moment.AtTime(first.minusSeconds(9)))).contains("the backups begin at");
  }

  @Test
  void aHoleEndsTheReachUnlessAnotherMachineFillsIt() throws IOException {
    Instant first = baseTime(a);
    ModelMachine b = site.machine("b", prod).save();
    saveChain(b);
    saveChain(a, b);
    requireReach(first);

    site.write(prod, 3).compact();
    Instant after = baseTime(a.save());
    saveChain(a);
    requireReach(after);
    assertThat(findEndOfLastBreak()).contains(after);
  }

  @Test
  void theReachGoesOnThroughRestoresAndNamesTheirOutages() throws IOException {
    Instant first = baseTime(a);
    saveChain(a);
    Reach.Outage one = restore(point(site.latest()));
    saveChain(a);
    Reach.Outage other = restore(point(at(times.getLast())));
    saveChain(a);

    requireReach(first);
    Reach reach = reach(site.catalog()).orElseThrow();
    assertThat(reach.outages()).hasSize(2);
    for (int i = 0; i < 2; i++) {
      Reach.Outage expected = List.of(one, other).get(i);
      assertThat(reach.outages().get(i).from()).isCloseTo(expected.from(), within(5, SECONDS));
      assertThat(reach.outages().get(i).until()).isCloseTo(expected.until(), within(5, SECONDS));
    }
    assertThat(reach.length().toHours()).isEqualTo(18);
  }

  @Test
  void aBreakBeforeARestoreEndsTheReach() throws IOException {
    Instant next = saveChain(a);
    saveChain(a);
    loseSegment(1);
    restore(point(site.latest()));
    saveChain(a);

    a.publish(a.head.orElseThrow().withIntactSince(findEndOfLastBreak()));

    requireReach(next);
  }

  @Test
  void aBreakAfterARestoreEndsTheReach() throws IOException {
    saveChain(a);
    restore(point(site.latest()));
    Instant next = saveChain(a);
    loseSegment(1);
    assertThat(reach(site.catalog()).orElseThrow().outages()).isEmpty();
    assertThat(since(site.catalog())).contains(next);
  }

  @Test
  void contradictingHistoriesHaveNoReach() throws IOException {
    site.machine("wiped", site.write(new ModelCluster(2), 20)).save();
    assertThat(since(site.catalog())).isEmpty();
  }

  @Test
  void aLossOfTheNewestBackupsLeavesNoReach() throws IOException {
    advance(a, 2);
    advance(a, 2);
    loseSegment(0);
    assertThat(since(site.catalog())).isEmpty();
  }

  @Test
  void aShortListingLearnsOfAnOldLostSegmentFromTheLastFullListing() throws IOException {
    Instant next = saveChain(a);
    saveChain(a);
    loseSegment(1);

    a.publish(a.head.orElseThrow().withIntactSince(findEndOfLastBreak()));

    assertThat(new BothListings(site).recent().isFull()).isFalse();
    requireReach(next);
  }

  @Test
  void aListingInPartsFindsTheLastSegmentThatEveryMachineHasLost() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    List<Instant> bases = new ArrayList<>();
    for (int chain = 0; chain < 6; chain++) {
      bases.add(saveChain(a, b));
    }
    Catalog recent = new BothListings(site).recent();
    List<Span> parts = recent.unlistedParts(1);
    assertThat(recent.listedIn(parts.getFirst()).isFull()).isFalse();
    List<String> ofA = site.store.names(a.path() + "segment-");
    List<String> ofB = site.store.names(b.path() + "segment-");
    int perChain = ofA.size() / bases.size();

    site.store.delete(ofA.get(3 * perChain + 1));
    assertThat(findEndOfLastBreak()).isEmpty();

    for (int chain = 0; chain < 3; chain++) {
      site.store.delete(ofA.get(chain * perChain + 1));
      site.store.delete(ofB.get(chain * perChain + 1));
      assertThat(findEndOfLastBreak().orElseThrow())
          .isCloseTo(bases.get(chain), within(5, SECONDS));
    }
  }

  @Test
  void aHoleOfOneMachineHidesNoLostSegmentOfAnother() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    Instant next = saveChain(b);
    saveChain(b);
    a.save();
    saveChain(a, b);
    site.store.delete(site.store.names(b.path() + "segment-").get(1));

    a.publish(a.head.orElseThrow().withIntactSince(findEndOfLastBreak()));

    assertThat(new BothListings(site).recent().isFull()).isFalse();
    requireReach(next);
  }

  @Test
  void anArchivedSegmentEndsTheReach() throws IOException {
    Instant next = saveChain(a);
    site.store.archive(site.store.names(a.path() + "segment-").getFirst());
    assertThat(since(site.catalog())).contains(next);
  }

  @Test
  void aFailedHashCheckEndsTheReach() throws IOException {
    Head head = advance(a, 2).head.orElseThrow();
    site.writing.put(
        a.path(),
        new Witness(2, head.revision(), 0, 0)
            .label(
                head.position().link(), Witness.Verdict.DIFFERS, head.newest().serial(), site.now),
        InputStream.nullInputStream(),
        site.scratch);
    assertThat(since(site.catalog())).isEmpty();

    Instant next = saveChain(a);
    assertThat(since(site.catalog())).contains(next);
  }

  @Test
  void aRevisionThatOneMachineMissedAndAnotherDeletedHasExpired() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    saveChain(b);
    saveChain(b);
    a.save();
    advance(b, 1);
    Expiry expiry = new Expiry(site.catalog(), site.now);
    Folder own =
        site.catalog().folders().stream()
            .filter(one -> one.machine().equals("b"))
            .findFirst()
            .orElseThrow();
    expiry.apply(expiry.plan(own, Set.of(b.head.orElseThrow().base())).atOnce());

    assertThat(failure(new Moment.AtRevision(6))).contains("gap: expired", "revision 17");
    assertThat(failure(times.get(1))).contains("have expired", "revision 17");
  }
}
