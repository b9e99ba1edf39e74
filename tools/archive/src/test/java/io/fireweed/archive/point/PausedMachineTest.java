package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.ModelMachine.Run;
import io.fireweed.archive.point.ModelSite.Answer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Users and leases come from the run that is nearest before a point, whichever machine ran last.
@Tag("backup")
class PausedMachineTest extends ModelScene {
  private static final String AFTERWARDS = "without fired";

  private void deleteUser() {
    prod.accounts = AFTERWARDS;
    prod.index++;
  }

  private void requireUsers(Moment moment, long revision, String accounts) throws IOException {
    Answer answer = at(moment);
    requireWhole(answer, revision);
    assertThat(site.savedAccounts.get(point(answer).chain().base())).isEqualTo(accounts);
  }

  @Test
  void aMachineThatComesBackDoesNotBringADeletedUserBack() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    deleteUser();
    advance(a, 2);
    advance(a, 3);
    Moment time = site.mark();
    advance(a, 2);
    advance(b, 2);
    requireUsers(time, 8, AFTERWARDS);
    for (long revision = 5; revision <= 10; revision++) {
      requireUsers(new Moment.AtRevision(revision), revision, AFTERWARDS);
    }
    assertThat(point(at(new Moment.AtRevision(11))).losses())
        .singleElement()
        .asString()
        .contains("between the runs at revisions 3 and 12");
  }

  @Test
  void leasesAreThoseOfTheNearestRunBeforeThePoint() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(a, 2);
    Moment time = site.mark();
    advance(a, 2);
    advance(b, 1);
    assertThat(point(at(time)).chain().folder().path()).isEqualTo(a.path());
    assertThat(point(at(new Moment.AtRevision(6))).chain().folder().path()).isEqualTo(a.path());
  }

  @Test
  void ofTwoRunsAtOneRevisionTheLaterHasTheUsers() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    Moment before = site.mark();
    deleteUser();
    a.save();
    Moment after = site.mark();
    advance(b, 1);
    requireUsers(before, 3, "none");
    requireUsers(after, 3, AFTERWARDS);
  }

  @Test
  void aPointAmongTheRevisionsDuringWhichUsersChangedSaysSo() throws IOException {
    deleteUser();
    advance(a, 3);
    assertThat(point(at(new Moment.AtRevision(5))).losses())
        .singleElement()
        .asString()
        .contains("users or roles changed between the runs at revisions 3 and 6");
    requireUsers(new Moment.AtRevision(3), 3, "none");
    requireUsers(new Moment.AtRevision(6), 6, AFTERWARDS);
  }

  @Test
  void aMachineThatFoundTheOldUsersAfterThePointEndsTheDoubt() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(a, 1);
    advance(b, 2);
    deleteUser();
    advance(a, 1);
    requireUsers(new Moment.AtRevision(5), 5, "none");
  }

  @Test
  void anEarlierRunDoesNotHideThatTheBaseWithTheChangeIsLost() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(b, 1);
    deleteUser();
    a.save(Run.WITH_BASE);
    site.store.delete(site.store.names("/a/.*base").getLast());
    advance(b, 1);
    assertThat(point(at(new Moment.AtRevision(4))).losses())
        .singleElement()
        .asString()
        .contains("no base with that change");
  }
}
