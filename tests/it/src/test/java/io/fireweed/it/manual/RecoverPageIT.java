package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The guides to a recovery and the runbook, with Debian's etcd and an encrypted repository.
///
/// `member.start` and `member.stop` leave a file, which a thread turns into the operator's
/// `systemctl`.
@Tag("manual")
@Tag("release")
class RecoverPageIT {
  private static final String ALL_MEMBERS =
      "http://10.0.0.1:2379,http://10.0.0.2:2379,http://10.0.0.3:2379";

  private final Path folder;
  private final Operator operator;
  private final Page page;
  private final Page runbook;
  private final ExecutorService terminals = Executors.newVirtualThreadPerTaskExecutor();

  RecoverPageIT(@TempDir Path folder) {
    this.folder = folder;
    this.operator = new Operator(folder);
    this.page =
        here(
            Page.ofAll(
                "docs/restore/prepare.md",
                "docs/restore/control.md",
                "docs/reference/exit-codes-and-json.md"));
    this.runbook = here(EmergencyPageIT.PAGE);
  }

  @AfterEach
  void end() {
    terminals.shutdownNow();
    terminals.close();
    operator.close();
  }

  @Test
  void everythingComesBackBehindAClosedPort() throws Exception {
    operator.isolate();
    backUp();
    assertThat(operator.follow(page, "Check the set-up"))
        .contains("the identity opens", "verdict  ready");
    crash();
    operator.type("rm -r m?.data");
    assertThat(operator.follow(runbook, "Emergency runbook"))
        .contains("problem  ", "fireweed node recover");
    operator.follow(runbook, "Shut clients out");
    finish(begin("Recover on the same machines", 1, 2, 3));
    String client = "curl -fs -m 2 --interface 10.0.0.9 http://$HOST:2379/health";
    operator.type(2, client + " # exit 28");
    operator.follow(runbook, "Let clients in");
    operator.type(2, client);
    assertThat(greeting(3)).isEqualTo("later");

    assertThat(
            Pattern.compile("\"(\\w+)\":")
                .matcher(operator.follow(page, "JSON of a recovery"))
                .results()
                .map(field -> field.group(1)))
        .hasSameElementsAs(
            page.table("| of | fields |").stream()
                .flatMap(row -> Page.code(row.get(1)).stream())
                .toList());
  }

  @Test
  void aMachineThatWasLeftOutIsGuardedAndJoins() throws Exception {
    backUp();
    crash();
    finish(begin("Recover without one machine", 1, 2));
    operator.follow(page, "The guard");
    operator.follow(runbook, "Replace it with Fireweed");
    assertThat(greeting(3)).isEqualTo("later");
  }

  @Test
  void newMachinesTakeOver() throws Exception {
    backUp();
    crash();
    // All machines share one folder, where a recovery would find the disks of the lost ones.
    operator.type("rm -r m?.data");
    for (int n = 4; n <= 6; n++) {
      operator.configure(n, "$NAME=http://$HOST:2380");
      operator.type("sed -i s/10.0.0.%d:/10.0.0.%d:/ fireweed.yaml".formatted(n - 3, n));
    }
    operator.follow(runbook, "Recover on new machines");
    finish(begin("Start the new machines", 4, 5, 6));
    assertThat(greeting(6)).isEqualTo("hello");
  }

  @Test
  void othersJoinAFounderThatNeverBackedUp() throws Exception {
    backUp();
    crash();
    finish(begin("Recover from a seed member", 1, 2, 3));
    assertThat(greeting(3)).isEqualTo("later");
  }

  @Test
  void filesAreCarriedToAMachineWithoutTheStore() throws Exception {
    backUp();
    crash();
    List<Future<String>> others = begin("Recover on the same machines", 1, 2);
    operator.await(
        "two reports",
        () -> operator.attempt("ls backup/etcd/plans/*-report.m{1,2}.txt").exitCode() == 0);
    operator.follow(page, "Carry its report");
    finish(others);
    operator.follow(page, "Carry the point");
    assertThat(greeting(3)).isEqualTo("later");
  }

  @Test
  void aHealthyClusterGoesBackInTime() throws Exception {
    backUp();
    operator.type("export WHEN=rev:2");
    assertThat(operator.follow(runbook, "Go back in time")).contains("greeting", "revision 2");
    operator.follow(runbook, "Stop the healthy cluster");
    finish(begin("Start it at the earlier point", 1, 2, 3));
    assertThat(greeting(3)).isEqualTo("hello");
    assertThat(operator.type("fireweed get $REPO@rev:3 greeting")).contains("later");
  }

  @Test
  void anUpgradeOfEtcdIsTakenBackWithTheLaterWrites() throws Exception {
    Page guide = here(Page.of("docs/restore/upgrade-etcd.md"));
    operator.type("export NEW_ETCD=" + Kind.GO_3_7.programs().etcd());
    backUp(Kind.GO_3_6);
    operator.type("export ETCDCTL_ENDPOINTS=" + ALL_MEMBERS);
    assertThat(operator.follow(guide, "Rehearse the upgrade")).contains("PROVEN");

    operator.install(Kind.GO_3_7, Kind.OURS);
    operator.follow(guide, "Upgrade the members");
    for (int n = 1; n <= 3; n++) {
      awaitStorageVersion(n, "3.7.0");
    }
    etcdctl(1, "put saved yes");
    operator.type("fireweed backup -c fireweed.yaml");
    etcdctl(1, "put greeting upgraded");

    operator.follow(guide, "Return to the old release");
    operator.install(Kind.GO_3_6, Kind.OURS);
    Path configuration = folder.resolve("fireweed.yaml");
    Files.writeString(
        configuration, Files.readString(configuration).replace("member:\n", guide.listing("yaml")));
    finish(begin(guide, "Recover for that release", 1, 2, 3));

    for (int n = 1; n <= 3; n++) {
      awaitStorageVersion(n, "3.6.0");
      assertThat(greeting(n)).isEqualTo("upgraded");
    }
    assertThat(etcdctl(3, "get saved")).contains("yes");
    operator.type("fireweed backup -c fireweed.yaml");
    assertThat(operator.type("fireweed get $REPO@pin:before-upgrade greeting 2>&1"))
        .contains("later", "age: this point is from before a restore");
  }

  @Test
  void oneOfTwoHistoriesIsChosen() throws Exception {
    backUp();
    String good = histories().getFirst();
    crash();
    operator.type("rm -r m?.data");
    operator.found(3);
    etcdctl(1, "put stranger yes");
    operator.attempt("fireweed backup -c fireweed.yaml");
    operator.type("export GOOD=" + good);
    operator.type(
        "export OTHER="
            + histories().stream().filter(id -> !id.equals(good)).findFirst().orElseThrow());
    assertThat(runbook.steps())
        .filteredOn(step -> step.heading().equals("Two histories"))
        .singleElement()
        .satisfies(
            step -> assertThat(operator.attempt(step.command()).out()).contains("conflict  "));
    assertThat(operator.follow(runbook, "Look into both"))
        .containsSubsequence("greeting", "stranger");
    operator.follow(runbook, "Stop the wrong cluster");
    finish(begin("Recover the good history", 1, 2, 3));
    assertThat(greeting(3)).isEqualTo("hello");
    assertThat(operator.type("fireweed get $REPO@latest stranger --history $OTHER"))
        .contains("yes");
    operator.type("fireweed backup -c fireweed.yaml");
    assertThat(operator.follow(runbook, "Check that the conflict has ended"))
        .doesNotContain("conflict");
  }

  @Test
  void aWipedClusterIsKept() throws Exception {
    backUp();
    crash();
    operator.type("rm -r m?.data");
    operator.found(3);
    etcdctl(1, "put stranger yes");
    assertThat(operator.follow(runbook, "Keep the running cluster")).contains("greeting");
    assertThat(operator.type("fireweed ls $REPO@latest")).contains("stranger");
    assertThat(operator.type("fireweed get $REPO@pin:given-up-1-1 greeting")).contains("hello");
  }

  private void awaitStorageVersion(int machine, String version) {
    String status =
        "etcdctl --endpoints http://10.0.0.%d:2379 endpoint status -w json".formatted(machine);
    operator.await(
        "m" + machine + " stores its data as " + version,
        () -> operator.attempt(status).out().contains("\"storageVersion\":\"" + version));
  }

  private List<String> histories() {
    return Pattern.compile("\"history\":\"([^\"]+)")
        .matcher(operator.attempt("fireweed points $REPO -w json").out())
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  private Page here(Page written) {
    return new Page(
        written.name(),
        written
            .text()
            .replace("/mnt/", folder + "/")
            .replace("/etc/fireweed/", "")
            .replace("dport 2379", "dport " + operator.addresses().port("2379"))
            .replaceAll(
                "(?m)^fireweed (node \\w+|recover|backup|accept|doctor(?=  #))",
                "$0 -c fireweed.yaml"));
  }

  private void backUp() throws Exception {
    backUp(Kind.GO);
  }

  /// The backup has the greeting "hello", the disks have "later".
  private void backUp(Kind etcd) throws Exception {
    operator.install(etcd, Kind.OURS);
    operator.found(3);
    String backups =
        """
        repository: file:backup/etcd
        machine-id: ${NAME}
        backup: {every: 1s, work-dir: "${NAME}.work"}
        cluster: {name: prod, endpoints: [http://10.0.0.1:2379, http://10.0.0.2:2379, http://10.0.0.3:2379]}
        """;
    String member =
        page.listing("yaml")
            .replace("m1", "${NAME}")
            .replace("/var/lib/etcd/default", "${DATA}")
            .replaceAll(
                "systemctl (\\w+) etcd",
                "touch \\$NAME.$1; while test -e \\$NAME.$1; do sleep 0.1; done");
    Files.writeString(folder.resolve("fireweed.yaml"), operator.addresses().here(backups) + member);
    etcdctl(1, "put greeting hello");
    operator.type("fireweed init -c fireweed.yaml --encrypt --output recovery-kit.txt");
    operator.type(
        "sed -n 's/^#> //p' recovery-kit.txt >>fireweed.yaml; fireweed backup -c fireweed.yaml");
    etcdctl(1, "put greeting later");
    operator.type("export FIREWEED_IDENTITY=recovery-kit.txt");
    operator.type("export REPO=file:" + folder.resolve("backup/etcd"));
    terminals.submit(this::serve);
  }

  private boolean serve() throws Exception {
    while (true) {
      for (int n = 1; n <= 6; n++) {
        for (String verb : List.of("stop", "start")) {
          Path request = folder.resolve("m" + n + "." + verb);
          if (Files.exists(request)) {
            operator.type(n, "systemctl " + verb.replace("start", "start --no-block") + " etcd");
            Files.delete(request);
          }
        }
      }
      Thread.sleep(100);
    }
  }

  private void crash() {
    IntStream.rangeClosed(1, 3).forEach(n -> operator.machine(n).kill());
  }

  private List<Future<String>> begin(String heading, Integer... machines) {
    return begin(runbook, heading, machines);
  }

  /// Types the one command that each of these machines has under a heading, all at once.
  private List<Future<String>> begin(Page guide, String heading, Integer... machines) {
    List<Page.Step> steps =
        guide.steps().stream()
            .filter(step ->
                step.heading().equals(heading) && List.of(machines).contains(step.machine()))
            .toList();
    assertThat(steps).hasSameSizeAs(machines);
    return steps.stream()
        .map(step -> terminals.submit(() -> operator.type(step.machine(), step.command())))
        .toList();
  }

  private static void finish(List<Future<String>> commands) throws Exception {
    for (Future<String> command : commands) {
      assertThat(command.get()).contains("with HashKV");
    }
  }

  private String greeting(int machine) throws Exception {
    return etcdctl(machine, "get greeting --print-value-only").strip();
  }

  private String etcdctl(int machine, String words) throws Exception {
    return operator.type(
        machine, Kind.GO.programs().etcdctl() + " --endpoints http://$HOST:2379 " + words);
  }
}
