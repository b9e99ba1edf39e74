package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.retention.Expiry;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a reader lists of a history with many chains.
@Tag("backup")
class LongHistoryTest extends ModelScene {
  private void saveChains(int count, ModelMachine... machines) throws IOException {
    for (int chain = 0; chain < count; chain++) {
      site.pass(Duration.ofHours(6));
      for (int run = 0; run < 4; run++) {
        site.write(prod, 2);
        for (ModelMachine machine : machines) {
          machine.save(run == 1 ? ModelMachine.Run.WITH_BASE : ModelMachine.Run.USUAL);
          witness(machine, Witness.Verdict.EQUAL);
        }
        prod.compact();
      }
    }
  }

  private void witness(ModelMachine machine, Witness.Verdict verdict) throws IOException {
    Head head = machine.head.orElseThrow();
    site.writing.put(
        machine.path(),
        new Witness(2, head.revision(), prod.compactRevision, 0)
            .label(head.position().link(), verdict, head.newest().serial(), site.now),
        InputStream.nullInputStream(),
        site.scratch);
  }

  private Catalog recent() throws IOException {
    BothListings both = new BothListings(site);
    both.requireAlike(new Moment.AtRevision(4), new Moment.Proven());
    return both.recent();
  }

  private record Cost(int requestCount, int nameCount) {}

  private Cost costOfMonitoring() throws IOException {
    site.store.requestCount = 0;
    site.store.listedCount = 0;
    assertThat(Overview.faults(Catalog.read(site.writing, "", BothListings.TIGHTEST), site.now))
        .isEmpty();
    return new Cost(site.store.requestCount, site.store.listedCount);
  }

  @Test
  void anOldChainCostsTheNameOfItsBaseAndNoRequest() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    saveChains(2, a, b);
    Cost young = costOfMonitoring();

    saveChains(20, a, b);

    assertThat(costOfMonitoring())
        .isEqualTo(new Cost(young.requestCount(), young.nameCount() + 2 * 20));
    assertThat(recent().isFull()).isFalse();
  }

  @Test
  void aYoungHistoryIsListedInFull() throws IOException {
    saveChains(3, a);

    assertThat(Catalog.readRecent(site.writing, "").isFull()).isTrue();
  }

  @Test
  void aCloneThatEndedLongAgoIsStillCompared() throws IOException {
    saveChains(2, a);
    advance(site.machine("clone", prod.cloned()).save(), 1);
    saveChains(4, a);

    Catalog recent = recent();

    assertThat(recent.isFull()).isFalse();
    assertThat(new ClusterGenerations(recent).current()).hasSize(2);
  }

  @Test
  void oldHolesAndExpiredChainsAreReportedAsBefore() throws IOException {
    saveChains(4, a);
    site.expire(2, Expiry.Change::atOnce);
    site.write(prod, 5).compact();
    saveChains(3, a);

    Catalog recent = recent();

    assertThat(recent.isFull()).isFalse();
    assertThat(RestoreWindows.of(recent, recent.folders().getFirst()).holes())
        .isEqualTo(site.points().entries().getFirst().windows().holes())
        .extracting(Gap::kind)
        .containsExactly(Gap.Kind.EXPIRED, Gap.Kind.NEVER_SAVED);
  }

  @Test
  void theRowsOfAnOldRevisionAreFound() throws IOException {
    saveChains(3, a);
    Catalog recent = recent();
    Folder own = recent.folders().getFirst();

    assertThat(own.holders(10)).isEmpty();
    assertThat(recent.findPosition(own, 10))
        .isPresent()
        .isEqualTo(site.catalog().findPosition(site.catalog().folders().getFirst(), 10));
  }

  @Test
  void aFolderWhoseRecentBasesAreArchivedIsListedInFull() throws IOException {
    saveChains(3, a);
    site.store.archive(a.path() + a.head.orElseThrow().base());

    assertThat(recent().isFull()).isTrue();
  }

  @Test
  void aFolderWhoseHeadWasSetBackIsListedInFull() throws IOException {
    Head old = a.head.orElseThrow();
    saveChains(3, a);
    a.publish(old);

    assertThat(recent().isFull()).isTrue();
  }

  @Test
  void aFolderWhoseBasesAreOutOfOrderIsListedInFull() throws IOException {
    saveChains(2, a);
    a.clockError = Duration.ofDays(-1);
    saveChains(2, a);

    assertThat(recent().isFull()).isTrue();
  }

  @Test
  void aFolderWithoutARecentAgreementIsListedInFull() throws IOException {
    saveChains(2, a);
    startChain(a);
    witness(a, Witness.Verdict.DIFFERS);

    assertThat(recent().isFull()).isTrue();
  }

  @Test
  void aTimeInASplitThatBeganInAnOldChainIsStillDoubted() throws IOException {
    saveChains(2, a);
    prod.splits = List.of("m2 has other keys");
    startChain(a);
    witness(a, Witness.Verdict.ALONE);
    site.pass(Duration.ofHours(15));
    advance(a, 1);
    Moment during = new Moment.AtTime(site.now);
    site.pass(Duration.ofSeconds(30));
    advance(a, 1);

    Catalog recent = recent();

    assertThat(recent.reaching(during).isFull()).isFalse();
    assertThat(point(site.restore(recent, during, Optional.empty())).losses())
        .isNotEmpty()
        .isEqualTo(point(at(during)).losses());
  }

  @Test
  void aTimeAfterTheClocksHaveAgreedNeedsNoOldChain() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    saveChains(3, a, b);
    for (ModelMachine machine : List.of(a, b)) {
      site.pass(Duration.ofHours(15));
      advance(machine, 2).save(ModelMachine.Run.WITH_BASE);
      witness(machine, Witness.Verdict.EQUAL);
    }
    site.pass(Duration.ofHours(15));
    site.write(prod, 2);
    a.save();
    b.save();
    Moment afterAgreement = new Moment.AtTime(site.now.plusSeconds(1));

    assertThat(recent().reaching(afterAgreement).isFull()).isFalse();
  }

  @Test
  void aTimeLongAfterTheLastBackupIsRefusedIfTheClockWasSetBackJustBeforeIt() throws IOException {
    saveChains(3, a);
    a.clockError = Duration.ofHours(3);
    advance(a, 1);
    a.clockError = Duration.ZERO;
    startChain(a);
    advance(a, 2);
    witness(a, Witness.Verdict.ALONE);
    site.pass(Duration.ofHours(25));
    Moment later = new Moment.AtTime(site.now);

    assertThat(refusal(site.restore(recent(), later, Optional.empty())))
        .contains("clocks disagree")
        .isEqualTo(refusal(at(later)));
  }

  @Test
  void aClockThatWasSetBackSoonAfterAnotherMachineLeftShowsInBothLists() throws IOException {
    site.machine("gone", prod).save();
    site.pass(Duration.ofMinutes(2));
    startChain(a);
    a.clockError = Duration.ofHours(-3);
    advance(a, 1);
    a.clockError = Duration.ZERO;
    saveChains(8, a);

    assertThat(Clocks.skewsOf(new ClusterGenerations(recent()).current())).hasSize(1);
  }

  @Test
  void aMachineThatHasLeftDoesNotMakeTheOthersListEverything() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    ModelMachine gone = site.machine("gone", prod).save();
    saveChains(5, a, b, gone);
    saveChains(13, a, b);

    Catalog recent = recent().reaching(new Moment.AtTime(site.now.plusSeconds(1)));

    assertThat(recent.folders())
        .filteredOn(folder -> !folder.machine().equals("gone"))
        .hasSize(2)
        .allMatch(folder -> folder.unlisted().size() >= 8);
  }

  @Test
  void revisionsWithMoreDigitsAreNeverSkipped() throws IOException {
    prod.revision = 999_999_999_970L;
    prod.compact();
    saveChains(6, a);

    assertThat(recent().folders().getFirst().all(ObjectKind.SEGMENT))
        .isEqualTo(site.catalog().folders().getFirst().all(ObjectKind.SEGMENT));
  }

  @Test
  void expiryAcceptsNoShortList() throws IOException {
    saveChains(2, a);
    Catalog recent = recent();

    assertThatThrownBy(() -> new Expiry(recent, site.now)).hasMessageContaining("all objects");
  }
}
