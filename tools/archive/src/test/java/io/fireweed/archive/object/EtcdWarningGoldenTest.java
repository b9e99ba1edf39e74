package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class EtcdWarningGoldenTest {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
  private static final long MB = 1_000_000;

  @Test
  void alarmsGoFromAStatusIntoTheHeadAndGrowOutdated() {
    StatusResponse.Builder status =
        StatusResponse.newBuilder()
            .addErrors("memberID:10276657743932975437  alarm:NOSPACE ")
            .addErrors("alarm:CORRUPT ")
            .addErrors("something else");
    assertThat(EtcdAlarm.reportedIn(List.of(status.build()))).isEmpty();
    Head head =
        EtcdAlarm.into(
            after(0, _ -> 10), EtcdAlarm.reportedIn(List.of(status.setLeader(1).build())), START);
    assertThat(head.notes("etcd-alarm"))
        .containsExactly("NOSPACE 8e9e05c52164694d 1798761600000", "CORRUPT 0 1798761600000");
    assertThat(EtcdWarning.allIn(head))
        .map(EtcdWarning::kind)
        .containsExactly(EtcdWarning.Kind.NOSPACE, EtcdWarning.Kind.CORRUPT);
    Instant later = START.plus(Duration.ofHours(1));
    assertThat(EtcdWarning.allIn(head.reaching(later, later, Duration.ZERO))).isEmpty();
  }

  @Test
  void aLearnerThatIsFullOrOfUnknownSizeIsNamedInPlaceOfRoom() {
    Head roomy =
        EtcdAlarm.into(
            after(0, _ -> 10), List.of(new EtcdAlarm(EtcdAlarm.Type.NOSPACE, 0xab)), START);
    assertThat(EtcdWarning.allIn(roomy).getFirst().hint().text()).contains("has room again");
    Head silent =
        Learner.into(roomy, List.of(new Learner(0xab, "m4"), new Learner(0xcd, "")), START);
    assertThat(silent.notes("learner")).containsExactly("ab 1798761600000 m4", "cd 1798761600000");
    assertThat(EtcdWarning.allIn(silent).getFirst().hint().text())
        .contains("the learner m4 (ab)", "member remove ab", "member remove cd")
        .doesNotContain("has room again", "defrag --cluster");
    Head full =
        DbUsage.into(
            silent,
            List.of(new DbUsage(1, 90, 90, 100, START), new DbUsage(0xab, 99, 99, 100, START)));
    assertThat(EtcdWarning.allIn(full))
        .hasSize(2)
        .allMatch(one -> one.hint().text().contains("member remove ab"));
    assertThat(EtcdWarning.allIn(full).getFirst().hint().text()).contains("defrag --cluster");
    Instant later = START.plus(Duration.ofHours(1));
    assertThat(Learner.allIn(full.reaching(later, later, Duration.ZERO))).isEmpty();
  }

  @Test
  void aWarningNamesItsMemberIfTheHeadKnowsTheName() {
    Head head =
        EtcdAlarm.into(
                DbUsage.into(after(0, _ -> 10), List.of(new DbUsage(0xab, 90, 90, 100, START))),
                List.of(
                    new EtcdAlarm(EtcdAlarm.Type.NOSPACE, 0xab),
                    new EtcdAlarm(EtcdAlarm.Type.NOSPACE, 0xcd)),
                START)
            .withNotes("member-name", List.of("ab etcd a", "of a later release"));
    assertThat(EtcdWarning.allIn(head))
        .map(EtcdWarning::text)
        .satisfiesExactly(
            text -> assertThat(text).endsWith("for member etcd a (ab), member cd"),
            text -> assertThat(text).startsWith("the db of member etcd a (ab) has"));
  }

  @Test
  void aVoterOfUnknownSizeOrQuotaMayBeTheFullOne() {
    Head roomy =
        EtcdAlarm.into(after(0, _ -> 10), List.of(new EtcdAlarm(EtcdAlarm.Type.NOSPACE, 2)), START);
    for (Head head :
        List.of(
            roomy.withMembers(new SeenMembers(Map.of(1L, 0L, 2L, 0L), List.of())),
            DbUsage.into(
                roomy,
                List.of(new DbUsage(1, 9, 9, 100, START), new DbUsage(2, 99, 9, 0, START))))) {
      assertThat(EtcdWarning.allIn(head).getFirst().hint().text()).doesNotContain("has room again");
    }
  }

  @Test
  void theSizeIsRecordedEachHourAndThinnedAfterADay() {
    Head head = after(1, hour -> 10 + hour);
    assertThat(DbGrowth.record(head, START.plusSeconds(7199)).notes("db-size"))
        .containsExactly("1798761600000 11000000 10000000", "1798765200000 12000000 11000000");
    assertThat(after(400, _ -> 10).notes("db-size")).hasSizeBetween(45, 51);
    assertThat(DbGrowth.of(head.withNotes("db-size", List.of("damaged"))).samples()).isEmpty();
  }

  @Test
  void steadyGrowthIsAnnouncedThirtyDaysAhead() {
    assertThat(EtcdWarning.allIn(after(79, hour -> 1200 + hour))).isEmpty();
    assertThat(EtcdWarning.allIn(after(81, hour -> 1200 + hour)))
        .map(EtcdWarning::text)
        .containsExactly(
            "the db grows by 24 MB a day, and at that rate reaches its quota of 2.0 GB around 2027-02-03T08:00:00Z");
  }

  @Test
  void aLeakAfterAQuietWeekIsAnnouncedWithinADay() {
    assertThat(EtcdWarning.allIn(after(224, hour -> 100 + 20 * Math.max(0, hour - 200))))
        .hasSize(1);
  }

  @Test
  void anImportOrADailyCompactionIsNoGrowth() {
    for (int hours = 24; hours < 100; hours++) {
      assertThat(EtcdWarning.allIn(after(hours, hour -> hour < 40 ? 100 : 1000))).isEmpty();
      assertThat(EtcdWarning.allIn(after(hours, hour -> 100 + 40 * (hour % 24)))).isEmpty();
    }
  }

  private static Head after(int hours, IntUnaryOperator megabytes) {
    Head head = Head.begin("0123456789abcdef", 1);
    for (int hour = 0; hour <= hours; hour++) {
      Instant now = START.plus(Duration.ofHours(hour));
      long used = MB * megabytes.applyAsInt(hour);
      head =
          DbGrowth.record(
              DbUsage.into(
                  head.reaching(now, now, Duration.ZERO),
                  List.of(new DbUsage(1, used + MB, used, 2000 * MB, now))),
              now);
    }
    return head;
  }
}
