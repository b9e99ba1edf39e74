package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Acceptance;
import io.fireweed.archive.catalog.Acceptances;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// For how long an acceptance holds. Here a clone was given up for the cluster of machine `a`.
@Tag("backup")
class AcceptedHistoryTest extends ModelScene {
  private static final String FILE = "prod/accepted/acceptance-1.txt";

  private ModelMachine clone;

  @BeforeEach
  void giveUpAClone() throws IOException {
    clone = site.machine("clone", prod.cloned()).save();
    advance(a, 2);
    advance(clone, 4);
    Repository repository = new Repository(site.store, Keys.NONE);
    Folder other =
        new ClusterGenerations(Catalog.read(repository, ""))
            .dividedBy(a.history())
            .getLast()
            .folders()
            .getFirst();
    assertThat(
            new Acceptances(repository, "prod")
                .add(
                    new Acceptance(
                        1,
                        other.reached(),
                        1,
                        a.history(),
                        List.of(a.history()),
                        Map.of(other.history(), Acceptance.End.of(other)),
                        List.of())))
        .isTrue();
    requireSound(a.save());
  }

  @Test
  void itEndsWhenTheOtherClusterIsSavedAgainEvenIfIdle() throws IOException {
    site.pass(Duration.ofSeconds(1));
    clone.save();

    assertThat(refusal(site.latest())).contains("contradict each other");
  }

  @Test
  void aDamagedFileGivesUpNothing() throws IOException {
    site.store.put(FILE, site.store.content(FILE).slice(0, 100));

    assertThat(refusal(site.latest())).contains("contradict each other");
  }

  @Test
  void itEndsWithTheBackupsOfTheAcceptedCluster() throws IOException {
    site.store.names("/a/").forEach(site.store::delete);

    requireWhole(site.latest(), clone.cluster.revision);
  }

  @Test
  void itIsWrittenAgainButNotPutBack() throws IOException {
    site.pass(Duration.ofDays(2));
    assertThat(a.save().renew()).isEmpty();
    assertThat(site.store.olderThan(Duration.ofDays(1))).doesNotContain(FILE);

    site.store.delete(FILE);
    site.pass(Duration.ofDays(2));
    assertThat(a.save().renew()).isEmpty();
    assertThat(site.store.exists(FILE)).isFalse();
  }
}
