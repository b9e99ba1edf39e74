package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.fault.SmallDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Brings about each emergency of the runbook, and follows it out again.
@Tag("manual")
@Tag("release")
class EmergencyPageIT {
  static final Page PAGE =
      Page.ofAll(
          "docs/restore/runbook.md",
          "docs/restore/members.md",
          "docs/restore/go-back.md",
          "docs/restore/two-histories.md",
          "docs/restore/deleted-data.md",
          "docs/server/operate.md");

  private static final String MEGABYTE = "head -c 1000000 /dev/urandom | etcdctl put ";

  private final Path folder;
  private final Operator operator;

  EmergencyPageIT(@TempDir Path folder) {
    this.folder = folder;
    this.operator = new Operator(folder);
  }

  @AfterEach
  void endMembers() {
    operator.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"OURS", "GO_FROM_3_5"})
  @ReleaseCases(2)
  void oneMemberIsReplacedAndReaddressed(@Kind.Named Kind kind) throws Exception {
    found(kind);
    operator.machine(3).kill();
    operator.type(3, "echo garbage > $DATA/member/snap/db");
    operator.type(3, "systemctl start --no-block etcd");
    operator.await("m3 gives up", () -> !operator.machine(3).isServing());
    assertThat(follow("A member refuses to start")).contains("db-damaged", "next: ");
    follow("Replace it with etcdctl");
    requireGreeting(3);

    operator.type("etcdctl member update ID --peer-urls http://10.0.0.33:2380  # of m3");
    assertThat(follow("Wrong member URLs")).contains("127.0.0.33");
    assertThat(operator.type("etcdctl member list")).doesNotContain("127.0.0.33");
  }

  @ParameterizedTest
  @ValueSource(strings = {"OURS", "GO_FROM_3_5"})
  @ReleaseCases(2)
  void quorumComesBackWithWhatTheBackupLacks(@Kind.Named Kind kind) throws Exception {
    found(kind);
    operator.type("etcdctl --endpoints 10.0.0.1:2379 snapshot save backup.db");
    operator.type("etcdctl put after backup");
    for (int n = 2; n <= 3; n++) {
      operator.machine(n).kill();
      operator.type(n, "rm $DATA/member/snap/db");
    }
    follow("Salvage the data directories");
    assertThat(follow("Or use a backup")).contains("verdict    sound");
    assertThat(follow("Restore the snapshot")).contains("moved up to 10000000");
    follow("Start the restored members");
    assertThat(operator.type("etcdctl get after")).isEqualTo("after\nbackup\n");

    operator.machine(2).kill();
    operator.machine(3).kill();
    assertThat(follow("Or go on with one survivor")).hasLineCount(1);
    assertThat(folder.resolve("m1.env")).content().doesNotContain("FORCE");
    requireGreeting(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"OURS", "GO_FROM_3_5"})
  @ReleaseCases(2)
  void writesWorkAgainAfterNospace(@Kind.Named Kind kind) throws Exception {
    found(kind, "ETCD_QUOTA_BACKEND_BYTES=4000000");
    fillQuota("history");
    assertThat(follow("NOSPACE alarm")).contains("Disarmed").doesNotContain("alarm:NOSPACE");
    operator.type("etcdctl put after compaction");

    fillQuota("history");
    follow("With upstream etcdctl");
    operator.type(MEGABYTE + "history");

    fillQuota("live$RANDOM");
    follow("Raise the quota");
    operator.type(MEGABYTE + "more");
    requireGreeting(2);
  }

  @Test
  void aMemberLeavesItsFullDisk() throws Exception {
    try (SmallDisk _ = SmallDisk.assume(folder.resolve("m1.data"), "160m");
        operator) {
      operator.found(1);
      operator.type("etcdctl put greeting hello");
      operator.type("cat /dev/zero > $DATA/other-files  # exit 1");
      operator.await(
          "a write fails",
          () ->
              operator
                          .attempt("unset ETCDCTL_{DIAL,COMMAND}_TIMEOUT; " + MEGABYTE + "more")
                          .exitCode()
                      != 0
                  && !operator.machine(1).isServing());
      assertThat(operator.machine(1).log()).containsIgnoringCase("No space left on device");

      operator.type("export NEW=larger");
      follow("The disk is full");
      operator.type(MEGABYTE + "more");
      requireGreeting(1);
    }
  }

  @Test
  void aDeletedValueComesBackByteForByte() throws Exception {
    operator.found(1);
    operator.type("printf 'a\\0\\377\\n\\n' | etcdctl put /binary");
    operator.type("etcdctl del /binary");
    findDeleted(operator, "/binary");
    follow("Put it back");
    assertThat(operator.type("etcdctl get /binary -w json")).contains("\"YQD/Cgo=\"");
  }

  @Test
  void gosEtcdTakesOverAClusterThatWeFounded() throws Exception {
    found(Kind.OURS);
    operator.type("curl -s http://10.0.0.1:2379/version | grep 'cluster.:.3.7'");
    assertThat(follow("Back to upstream etcd")).contains("\"etcdcluster\":\"3.7.0\"");
    lowerVersion(operator);
    operator.install(Kind.GO_3_5, Kind.GO_3_5);
    follow("Replace the program");
    requireGreeting(1);

    operator.install(Kind.GO_3_4, Kind.OURS);
    follow("Restore for etcd 3.4");
    operator.close();
    follow("Start the restored members");
    assertThat(operator.type("etcdctl endpoint status")).contains(", 3.4.");
    requireGreeting(1);
  }

  /// Saves `now.db`, and sets `KEY` and `REV`.
  private static void findDeleted(Operator operator, String key) throws Exception {
    operator.type("export KEY=" + key);
    Matcher delete =
        Pattern.compile("(\\d+)\\S* delete").matcher(operator.follow(PAGE, "Without backups"));
    assertThat(delete.find()).isTrue();
    operator.type("export REV=" + (Long.parseLong(delete.group(1)) - 1));
    assertThat(operator.follow(PAGE, "See what else is gone")).contains("- " + key);
  }

  /// Takes three members from 3.7 to 3.5.
  static void lowerVersion(Operator operator) throws Exception {
    for (String version : List.of("3.6", "3.5")) {
      List<Supplier<String>> logs = new ArrayList<>();
      for (int n = 1; n <= 3; n++) {
        Machine machine = operator.machine(n);
        int before = machine.log().length();
        logs.add(() -> machine.log().substring(before));
      }
      operator.type("export VERSION=" + version);
      operator.follow(PAGE, "Lower the cluster version");
      operator.await(
          "the downgrade to " + version,
          () ->
              logs.stream()
                  .allMatch(log -> log.get().contains("The server is ready to downgrade")));
    }
  }

  private void found(Kind kind, String... settings) throws Exception {
    operator.install(kind, Kind.OURS);
    operator.found(3, settings);
    follow("Before you start");
    operator.type("etcdctl put greeting hello");
  }

  private String follow(String heading) throws Exception {
    return operator.follow(PAGE, heading);
  }

  private void fillQuota(String key) {
    operator.await(
        "the alarm",
        () ->
            operator
                .attempt(MEGABYTE + key)
                .err()
                .contains("etcdserver: mvcc: database space exceeded"));
  }

  private void requireGreeting(int machine) throws Exception {
    assertThat(operator.type(machine, "etcdctl --endpoints $HOST:2379 get greeting"))
        .isEqualTo("greeting\nhello\n");
  }
}
