package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Alarm;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that should be one cluster and are not, and troubles that only look like it.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class SplitIT {
  @TempDir Path folder;

  @Test
  void forcedMemberBesideTheOldQuorumIsAnAlarmOnEveryMachine() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 3)) {
      site.client().put("a", "1");
      Saver all = machine("all", site.urls());
      Saver forced = machine("forced", site.urls().subList(0, 1));
      Saver old = machine("old", site.urls().subList(1, 2));
      for (Saver saver : List.of(all, forced, old)) {
        saver.command().requireSuccess();
      }
      String id = Long.toHexString(site.id(0));

      split(site);

      for (Saver saver : List.of(all, forced, old)) {
        ProgramRun run = saver.command();
        assertThat(run.exitCode()).as("%s", run).isEqualTo(3);
        assertThat(run.err())
            .contains(Code.CLUSTER_SPLIT.tag(), site.urls().getFirst(), "etcdctl endpoint status");
        assertThat(saver.head().alarms()).map(Alarm::kind).contains(Alarm.Kind.SPLIT);
      }
      ProgramRun points = old.read("points", "", "--max-age", "1h");
      assertThat(points.exitCode()).isEqualTo(3);
      assertThat(points.err())
          .contains("disagree about", "the members (", "the leader (", "the revision (")
          .containsPattern("the leader \\(m\\d=\\w+ and m\\d=\\w+\\)");
      assertThat(old.read("ls", "@latest").exitCode()).isIn(3, 4);
      Path flag = folder.resolve("repo").resolve(old.current().path() + Catalog.SPLIT);
      assertThat(flag).isEmptyFile();
      Path file = folder.resolve("one.db");
      assertThat(all.fireweed("save", file.toString(), "-c", all.configuration()).exitCode())
          .isEqualTo(3);
      assertThat(file).exists();

      site.member(0).stop();
      assertThat(old.command().err())
          .contains("has not answered since")
          .containsPattern(
              "its writes are left out: fireweed node join( -c \\S+)? --directory ignore");
      Eventually.within(
          Member.PATIENCE,
          site.member(1)::lastWords,
          () -> site.member(1).running().etcdctl("member", "remove", id).exitCode() == 0);
      String other = forced.head().history();
      assertThat(old.command().err())
          .contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + other);
      assertThat(old.head().alarms()).isEmpty();
      assertThat(flag).doesNotExist();
      assertThat(old.read("points", "", "--max-age", "1h").err()).contains("contradict each other");
      assertThat(old.restore("@latest").exitCode()).isEqualTo(4);

      old.read("expire", "", "--history", other, "--confirm").requireSuccess();
      old.command().requireSuccess();
      all.command().requireSuccess();
      assertThat(old.contents("@latest").pairs()).containsExactly("a=1");
    }
  }

  @Test
  @Tag("release")
  void aTimeOnTheForcedSideIsNotCalledWhole() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 3)) {
      site.client().put("a", "1");
      Saver forced = machine("forced", site.urls().subList(0, 1));
      forced.backup();
      Instant before = Instant.now();
      split(site);
      forced.backup();
      Instant during = Instant.now();
      try (Client alone = site.member(0).connect()) {
        alone.patientFor(Member.PATIENCE).put("a", "later");
      }
      forced.backup();

      assertThat(forced.read("ls", "@" + during).exitCode()).isEqualTo(3);
      assertThat(forced.read("ls", "@" + before).exitCode()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void forcedMemberThatLacksWhatAnotherMachineSavedIsToldAtItsNextRun(boolean hasCompacted)
      throws IOException {
    try (Site site = new Site(folder, Kind.GO, 3)) {
      site.client().put("a", "1");
      Saver forced = machine("forced", site.urls().subList(0, 1));
      Saver old = machine("old", site.urls().subList(1, 2));
      forced.backup();
      old.backup();
      site.lead(1);
      site.member(0).kill();
      try (Client rest = site.member(1).connect()) {
        rest.patientFor(Member.PATIENCE).put("a", "lost");
      }
      old.backup();
      force(site);
      if (!hasCompacted) {
        assertThat(forced.backup().problems().toString()).contains(old.head().history());
        return;
      }
      try (Client alone = site.member(0).connect()) {
        IntStream.range(0, 9).forEach(i -> alone.patientFor(Member.PATIENCE).put("a", "v" + i));
        alone.compact(alone.revision());
      }

      ProgramRun run = forced.command();

      assertThat(run.exitCode()).as("%s", run).isEqualTo(3);
      assertThat(run.err()).contains("lost its other members", old.head().history());
      forced.command().requireSuccess();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void otherSideNeverExtendsTheHistory(boolean keepsOneMember) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 3)) {
      site.client().put("a", "1");
      Saver saver = machine("all", site.urls());
      String history = saver.backup().history();
      split(site);
      assertThat(saver.backup().problems()).isNotEmpty();
      site.member(1).kill();

      if (keepsOneMember) {
        assertThat(saver.command().exitCode()).isNotZero();
        assertThat(saver.head().revision()).isEqualTo(2);
        assertThat(saver.head().isSplit()).isTrue();
        assertThat(saver.restore("@latest").exitCode()).isEqualTo(3);
        return;
      }
      site.member(2).kill();
      for (int run = 0; run < 2; run++) {
        assertThat(saver.command().err())
            .contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + history);
      }
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);

      String forced = saver.head().history();
      bringBack(site);
      site.members().forEach(Member::catchUp);
      assertThat(saver.backup().history()).isEqualTo(forced);
      assertThat(saver.head().isSplit()).isTrue();
      assertThat(saver.folders()).map(Folder::knownRevision).containsExactlyInAnyOrder(2L, 3L);
    }
  }

  @Test
  @Tag("release")
  void memberThatBeganAClusterOfItsOwnIsAnAlarmAndTheOthersAreSaved() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 3)) {
      Saver all = machine("all", site.urls().reversed());
      Saver one = machine("one", site.urls().subList(0, 1));
      all.backup();
      one.backup();
      site.lead(0);
      Member wiped = site.member(2);
      wiped.kill();
      new LocalDisk().deleteTree(wiped.directory());
      wiped.restart();
      wiped.awaitReady();
      long revision = site.client().put("a", "1");

      for (Saver saver : List.of(all, one)) {
        ProgramRun run = saver.command();
        assertThat(run.exitCode()).as("%s", run).isEqualTo(3);
        assertThat(run.err()).contains(Code.CLUSTER_SPLIT.tag(), site.urls().getLast());
        assertThat(saver.head().revision()).isEqualTo(revision);
      }
      assertThat(machine("new", site.urls()).command().exitCode()).isEqualTo(4);

      wiped.kill();
      all.command().requireSuccess();
    }
  }

  private Saver machine(String id, List<String> urls) throws IOException {
    Saver saver = new Saver(folder, urls);
    saver.id = id;
    return saver;
  }

  private static void split(Site site) {
    site.members().forEach(Member::catchUp);
    force(site);
    try (Client forced = site.member(0).connect()) {
      forced.patientFor(Member.PATIENCE).put("forced", "1");
    }
    bringBack(site);
    site.members().forEach(Member::catchUp);
  }

  /// All die, and the first goes on alone, out of reach of the others.
  private static void force(Site site) {
    site.members().forEach(Member::kill);
    Member first = site.member(0);
    first.start(
        new ClusterPlan("not-read", List.of(first.place())),
        "new",
        "--force-new-cluster",
        "--listen-peer-urls=http://127.0.0.1:" + FreePorts.one());
    first.running().awaitReady(Member.PATIENCE);
  }

  private static void bringBack(Site site) {
    site.members().subList(1, 3).forEach(Member::restart);
    site.members().subList(1, 3).forEach(member -> member.running().awaitReady(Member.PATIENCE));
  }
}
