package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.retention.Keep;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.format.fault.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What the commands say of a repository in which the revisions 5 and 6 have expired, with a chain
/// before them and a chain after them.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class ExpiredPointsIT extends BackupScene {
  private RecordedCluster etcd;
  private Instant lastBefore;
  private String expired;
  private Instant firstAfter;

  @BeforeEach
  void letTheMiddleChainExpire() throws IOException {
    repo.now = repo.now.minus(Duration.ofDays(6));
    etcd = only("etcd");
    repo.save(etcd.put("k", "first"), "a");
    repo.save(etcd.put("k", "second").put("k", "before"), "a");
    repo.run("pin", "rev:3", "--name=old").requireExit(0);
    repo.save(etcd.compact(4), "a", Due.BASE);
    lastBefore = repo.now;
    repo.now = repo.now.plus(Duration.ofHours(13));
    repo.save(etcd.put("k", "expired"), "a");
    expired = repo.time();
    repo.save(etcd.put("k", "expired too").put("k", "after"), "a");
    repo.save(etcd.compact(7), "a", Due.BASE);
    // A base is dated a millisecond after its run has begun, and printed times are rounded up.
    firstAfter = repo.now.plusSeconds(1);
    repo.now = repo.now.plus(Duration.ofDays(4));
    repo.save(etcd.put("k", "newest"), "a");
    repo.run("expire", "", "--keep-last=1", "--confirm", "--now").requireExit(0);
    repo.verify().requireExit(0);
  }

  private FireweedRun putBack(String point, String flag) {
    return repo.run(
        "put-back",
        point,
        "--key=k",
        "--overwrite",
        "--endpoints=" + plan.endpoints(),
        "--undo-file=" + folder.resolve("undo"),
        "--confirm",
        flag);
  }

  @Test
  void everyCommandSaysThatThePointHasExpiredAndNamesItsNeighbours() {
    Path output = folder.resolve("output");
    FireweedRun.of("init", folder.resolve("other"), "--encrypt=false").requireExit(0);
    for (String point : List.of(expired, "rev:5")) {
      assertThat(
              List.of(
                  repo.run("drill", point),
                  repo.run("verify", point),
                  repo.run("pin", point, "--name=late"),
                  repo.ls(point),
                  repo.run("get", point, "k"),
                  repo.run("log", point, "k"),
                  repo.run("diff", point, repo.root + "@latest"),
                  repo.run("diff", "latest", repo.root + "@" + point),
                  repo.run("serve", point),
                  putBack(point, "--rate=0"),
                  repo.run("recover", "", "--at=" + point),
                  repo.restore(point, plan, output),
                  repo.run("import", point, folder.resolve("other"), "--cluster=prod"),
                  repo.run("extract", point, "--output=" + output),
                  repo.run("files ls", point),
                  repo.run("files restore", point, "--root=" + output)))
          .allSatisfy(run ->
              assertThat(run.requireExit(5, Code.POINT_UNAVAILABLE).err())
                  .contains(
                      "expired",
                      "revision 4 of " + lastBefore + " and revision 7 of " + firstAfter,
                      "@rev:4",
                      "@rev:7"));
    }
    assertThat(output).doesNotExist();
    etcd.requireShown(repo.ls(lastBefore.toString()).requireExit(0), 4);
    etcd.requireShown(repo.ls(firstAfter.toString()).requireExit(0), 7);
  }

  @Test
  void forceWritesThePointBeforeAndNamesItsTime() {
    assertThat(putBack(expired, "--force").requireExit(0).err())
        .contains("have expired; this point is the state of " + lastBefore);
    assertThat(etcd.members.etcdctl("get", "k").requireSuccess().out()).contains("before");
  }

  @Test
  void onlyLostFilesMakeAnIncompletePointDamaged() throws IOException {
    Instant saved = repo.now;
    String inHole = repo.time();
    repo.save(etcd.write(3).compact(etcd.revision()), "a");
    assertThat(putBack(inHole, "--rate=0").requireExit(3).err())
        .contains("[point-incomplete]", "this point is the state of " + saved);

    repo.save(etcd.write(1), "a");
    Files.delete(repo.files("segment").getLast());
    putBack("latest", "--rate=0").requireExit(3, Code.BACKUP_DAMAGED);
  }

  @Test
  void statusAndPointsStateTheReachAndTheTimesOfWhatIsMissing() {
    for (String verb : List.of("status", "points")) {
      assertThat(repo.run(verb, "").out())
          .containsPattern(
              "reach     any moment from \\w{3} %s to \\w{3} %s \\(4 days\\)"
                  .formatted(firstAfter, repo.now));
      assertThat(repo.run(verb, "", "-w", "json").out())
          .contains(
              "\"reach\":{\"since\":\"" + firstAfter + "\",\"seconds\":345629,\"except\":[]}");
    }
    assertThat(repo.run("points", "").out())
        .contains("5 to 6: expired (between " + lastBefore + " and " + firstAfter + ")");
    assertThat(repo.run("points", "", "-w", "json").out())
        .contains("\"from\":\"" + lastBefore + "\",\"until\":\"" + firstAfter + "\"");
  }

  @Test
  void changesEndsWithThePartOfThePeriodThatItCannotShow() {
    String whole = "between " + lastBefore + " and " + firstAfter;
    FireweedRun run = repo.run("changes", "", "--since=rev:2").requireExit(0);
    assertThat(run.out()).contains("expired (" + whole + ")");
    assertThat(run.err()).endsWith("not shown: changes " + whole + "\n");
    assertThat(repo.run("changes", "", "--since=rev:2", "-w", "json").out())
        .contains("\"from\":\"" + lastBefore + "\",\"until\":\"" + firstAfter.minusMillis(999));
    assertThat(repo.run("changes", "", "--since=" + expired).requireExit(0).err())
        .endsWith("not shown: changes between " + expired + " and " + firstAfter + "\n");
    assertThat(repo.run("changes", "", "--since=rev:2", "--until=" + expired).requireExit(0).err())
        .endsWith(
            "not shown: changes between "
                + lastBefore
                + " and "
                + Instant.parse(expired).plusSeconds(1)
                + "\n");
    assertThat(repo.run("changes", "", "--since=" + firstAfter).requireExit(0).err())
        .doesNotContain("not shown");

    repo.run("pin", "", "--remove=old").requireExit(0);
    repo.run("expire", "", "--keep-last=1", "--confirm", "--now").requireExit(0);
    assertThat(repo.run("changes", "", "--since=" + expired).requireExit(0).err())
        .endsWith("not shown: changes between " + expired + " and " + firstAfter + "\n");
  }

  @Test
  void retentionNotesTheDamageThatItsFullListingShows() throws IOException {
    String afterExpiry = "intact-since " + firstAfter.minusMillis(999).toEpochMilli();
    repo.keep = Optional.of(new Keep(9, 0, 0, 0, 0, 0));
    repo.save(etcd.write(1), "a", Due.BASE);
    assertThat(storedHead()).contains(afterExpiry);

    Instant next = repo.now;
    Path lost = repo.files("segment-0*7-0*8-").getFirst();
    Path aside = Files.move(lost, folder.resolve("aside"));
    repo.save(etcd.write(1), "a", Due.BASE);
    assertThat(storedHead()).contains("intact-since " + next.toEpochMilli());

    Files.move(aside, lost);
    repo.save(etcd.write(1), "a", Due.BASE);
    assertThat(storedHead()).contains(afterExpiry);
  }

  @Test
  void withoutRetentionALostIncrementIsNotedWithinADay() throws IOException {
    repo.save(etcd.write(1), "a", Due.BASE);
    repo.save(etcd.write(1), "a");
    Path lost = repo.files("segment").getLast();
    repo.save(etcd.write(1), "a", Due.BASE);
    Instant next = repo.now;
    repo.save(etcd.write(1), "a");
    Path aside = Files.move(lost, folder.resolve("aside"));
    String noted = "intact-since " + next.toEpochMilli();

    repo.save(etcd, "a");
    assertThat(storedHead()).as("not every run lists old backups").doesNotContain(noted);
    repo.now = repo.now.plus(Duration.ofHours(13));
    repo.save(etcd, "a");
    assertThat(storedHead()).contains(noted);

    Files.move(aside, lost);
    repo.now = repo.now.plus(Duration.ofHours(13));
    repo.save(etcd, "a");
    assertThat(storedHead()).doesNotContain(noted);
  }

  private String storedHead() throws IOException {
    return Files.readString(repo.root.resolve("prod/a/head"));
  }
}
