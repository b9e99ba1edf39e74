package io.fireweed.recovery.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.recovery.pod.PodAction.Work;
import io.fireweed.recovery.pod.PodFacts.Permit;
import io.fireweed.recovery.pod.PodFacts.Quorum;
import io.fireweed.recovery.pod.PodFacts.Recovery;
import io.fireweed.recovery.pod.PodFacts.Role;
import io.fireweed.recovery.pod.PodFacts.Stored;
import io.fireweed.recovery.pod.PodFacts.Volume;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class PodActionTest {
  private static final List<PodFacts> ALL = all();

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          BLANK,     NONE,      NONE,           NOTHING,            NONE,            FOUNDER
          BLANK,     NONE,      NONE,           NOT_INITIALISED,    NONE,            INITIALISATION
          BLANK,     NONE,      NONE,           UNKNOWN,            NONE,            STORAGE
          BLANK,     NONE,      NONE,           FOREIGN_BACKUPS,    DORMANT,         OWN_REPOSITORY
          BLANK,     NONE,      NONE,           FOREIGN_BACKUPS,    BEGUN,           FOLLOW_PLAN
          BLANK,     NONE,      NONE,           OWN_BACKUPS,        NONE,            QUORUM
          BLANK,     NONE,      NONE,           OWN_BACKUPS,        NOT_CALLED_LOST, BEING_CALLED_LOST
          BLANK,     NONE,      OTHER,          NOTHING,            NONE,            FIRST_BACKUP
          BLANK,     NONE,      OTHER,          FIRST_BACKUP_BEGUN, NONE,            FIRST_BACKUP
          BLANK,     NONE,      OTHER,          UNKNOWN,            NONE,            STORAGE
          BLANK,     NONE,      OTHER,          OWN_BACKUPS,        NONE,            JOIN
          BLANK,     NONE,      OTHER,          OWN_BACKUPS,        DORMANT,         END_OF_PLAN
          BLANK,     LEFT_OVER, OTHER,          OWN_BACKUPS,        NONE,            STOP
          REMAINS,   NONE,      NONE,           NOTHING,            NONE,            QUORUM
          REPLACED,  STANDING,  NONE,           OWN_BACKUPS,        NONE,            STOP
          REPLACED,  NONE,      OTHER,          OWN_BACKUPS,        NONE,            JOIN
          JOINING,   STANDING,  HERE,           OWN_BACKUPS,        NONE,            JOIN
          FOUNDER,   LEFT_OVER, HERE,           NOTHING,            NONE,            START
          FOUNDER,   STANDING,  HERE,           NOTHING,            NONE,            FINISH_FOUNDING
          RECOVERED, STANDING,  HERE,           OWN_BACKUPS,        DORMANT,         COMPARE_MEMBERS
          MEMBER,    STANDING,  HERE,           UNKNOWN,            DORMANT,         SERVE
          MEMBER,    STANDING,  LISTS_MEMBER,   OWN_BACKUPS,        NONE,            OWN_MEMBER
          MEMBER,    STANDING,  REMOVED_MEMBER, OWN_BACKUPS,        NONE,            STOP
          MEMBER,    NONE,      REMOVED_MEMBER, OWN_BACKUPS,        NONE,            JOIN
          MEMBER,    STANDING,  NONE,           OWN_BACKUPS,        DORMANT,         QUORUM
          MEMBER,    NONE,      NONE,           UNKNOWN,            NONE,            START
          MEMBER,    WITHHELD,  LISTS_MEMBER,   OWN_BACKUPS,        NONE,            OPERATOR
          MEMBER,    WITHHELD,  NONE,           OWN_BACKUPS,        BEGUN,           FOLLOW_PLAN
          """)
  void aPodAtItsAddressChooses(
      Volume volume,
      Permit permit,
      Quorum quorum,
      Stored stored,
      Recovery recovery,
      String action) {
    assertThat(
            PodAction.choose(new PodFacts(volume, permit, quorum, stored, recovery, Role.ORDINARY)))
        .hasToString(action);
  }

  @Test
  void onlyABlankFirstPodWithAnEmptyRepositoryFounds() {
    assertThat(leadingTo(Work.FOUND))
        .isNotEmpty()
        .allMatch(facts ->
            facts.equals(
                new PodFacts(
                    Volume.BLANK,
                    Permit.NONE,
                    Quorum.NONE,
                    Stored.NOTHING,
                    facts.recovery(),
                    Role.POSSIBLE_FOUNDER)));
  }

  @Test
  void nothingInTheRepositoryButABegunPlanTouchesACurrentMember() {
    assertThat(leadingTo(Work.STOP, Work.JOIN, Work.FOLLOW_PLAN))
        .filteredOn(facts -> facts.volume().isStartable() && facts.recovery() != Recovery.BEGUN)
        .allMatch(
            facts -> facts.quorum() == Quorum.REMOVED_MEMBER || facts.quorum() == Quorum.OTHER);
  }

  @Test
  void aPodWithoutItsAddressSpeaksForNoMember() {
    assertThat(leadingTo(Work.JOIN, Work.FOLLOW_PLAN))
        .noneMatch(facts -> facts.role() == Role.UNCONFIRMED);
  }

  @Test
  void aHeldPodActsOnlyForABegunPlan() {
    assertThat(leadingTo(Work.values()))
        .filteredOn(facts -> facts.permit() == Permit.WITHHELD)
        .allMatch(facts -> facts.recovery() == Recovery.BEGUN);
  }

  private static List<PodFacts> leadingTo(PodAction... actions) {
    return ALL.stream()
        .filter(facts -> List.of(actions).contains(PodAction.choose(facts)))
        .toList();
  }

  private static List<PodFacts> all() {
    List<PodFacts> all = new ArrayList<>();
    for (Volume volume : Volume.values()) {
      for (Permit permit : Permit.values()) {
        for (Quorum quorum : Quorum.values()) {
          for (Stored stored : Stored.values()) {
            for (Recovery recovery : Recovery.values()) {
              for (Role role : Role.values()) {
                all.add(new PodFacts(volume, permit, quorum, stored, recovery, role));
              }
            }
          }
        }
      }
    }
    return all;
  }
}
