package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ApiServerKey;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.PrintedHint;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import io.fireweed.kubernetes.kubeadm.Component;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What the [RealNodesStory] would do too slowly, with a stand-in kubelet that records every start
/// and end. One control plane goes through every disaster in turn, and after each it has every
/// object with its UID, its Secrets, and its tokens.
///
/// `-Dkubeadm.only=PATTERN` chooses disasters by name, and `-Dnode.members=KIND` the etcd.
@Tag("kubeadm")
@Tag("soak")
@Isolated
class KubeadmIT {
  private static final Page PAGE = Page.of("docs/kubernetes.md");
  private static final String KIT = " --identity recovery-kit.txt";
  private static final String OBJECTS =
      "kubectl get all,secrets,configmaps,serviceaccounts,namespaces,ipaddresses,apiservices -A --no-headers"
          + " -o custom-columns=K:.kind,S:.metadata.namespace,N:.metadata.name,U:.metadata.uid";

  private Kind kind;
  private Plane plane;
  private Machine m1;
  private Machine m2;
  private Machine m3;
  private String token;
  private List<String> objects;

  private interface Disaster {
    void happen() throws Exception;
  }

  static List<Kind> kinds() {
    return List.of(Kind.GO_FROM_3_5, Kind.OURS);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void everyDisasterEndsWithWhatWasThere(Kind kind, @TempDir Path folder) throws Exception {
    assumeTrue(
        System.getProperty("node.members", kind.name()).equals(kind.name()),
        "other members were asked for");
    Map<String, Disaster> disasters = new LinkedHashMap<>();
    disasters.put("allDisksBlank", this::allDisksBlank);
    disasters.put("twoLostAndKilledAtEachStep", this::twoLostAndKilledAtEachStep);

    disasters.put("backBeforeMistake", this::backBeforeMistake);
    disasters.put("keyFileOverwritten", this::keyFileOverwritten);
    disasters.put("newAddresses", this::newAddresses);
    disasters.put("twoGoneForGood", this::twoGoneForGood);
    try (Plane started = new Plane(folder, kind)) {
      plane = started;
      this.kind = kind;
      setUp();
      for (Map.Entry<String, Disaster> disaster : disasters.entrySet()) {
        if (Pattern.compile(System.getProperty("kubeadm.only", ""))
            .matcher(disaster.getKey())
            .lookingAt()) {
          IO.println(LocalTime.now(ZoneOffset.UTC) + " " + kind + ": " + disaster.getKey());
          remember();
          disaster.getValue().happen();
          requireAsBefore();
        }
      }
      plane.machines.forEach(one ->
          assertThat(one.podLog("etcd").lines())
              .noneMatch(line ->
                  kind == Kind.OURS
                      && line.contains("rejected connection on client")
                      && line.contains("EOF")));
      requireWarningOfOtherEtcd();
    }
  }

  private void requireWarningOfOtherEtcd() {
    m3.run(
        "sed -i '/--etcd-servers=/{p;s|=.*|-overrides=/events#https://127.0.0.1:2382|}' /etc/kubernetes/manifests/kube-apiserver.yaml");
    for (String command : List.of("fireweed init --kubeadm", "fireweed doctor" + KIT)) {
      assertThat(m3.attempt(command).toString())
          .contains(Code.RESOURCES_IN_OTHER_ETCD.tag(), "events at https://127.0.0.1:2382");
    }
  }

  private static List<Page.Step> steps(String heading) {
    return PAGE.steps().stream().filter(step -> step.heading().equals(heading)).toList();
  }

  private String follow(String heading) {
    assertThat(steps(heading)).isNotEmpty();
    return steps(heading).stream()
        .map(step -> machineOf(step).run(step.command()))
        .collect(Collectors.joining());
  }

  private Machine machineOf(Page.Step step) {
    return plane.machines.get(step.machine() - 1);
  }

  private void setUp() throws IOException {
    plane.start(3);
    m1 = plane.machines.get(0);
    m2 = plane.machines.get(1);
    m3 = plane.machines.get(2);
    m1.run(
        """
        kubectl create namespace shop
        kubectl create deployment web -n shop --image none --replicas 3
        kubectl expose deployment web -n shop --port 80
        kubectl create secret generic password -n shop --from-literal word=sesame
        kubectl create serviceaccount robot -n shop
        """);
    m1.await("[ $(kubectl get pods -n shop --no-headers | wc -l) = 3 ]");
    token =
        m1.attempt("kubectl create token robot -n shop --duration 24h")
            .requireSuccess()
            .out()
            .strip();
    for (Page.Step step : steps("Set up")) {
      Machine machine = machineOf(step);
      if (step.command().contains("doctor")) {
        backUp();
        // On a busy machine a member may miss a call.
        machine.await(step.command() + " >said; grep -qx 'verdict  ready' said");
      } else if (step.command().startsWith("grep ")) {
        machine.run(step.command());
      } else if (step.command().contains("--guard")) {
        machine.run(step.command() + "; curl -f http://127.0.0.1:2381/livez");
        assertThat(machine.count("started", "etcd")).isEqualTo(2);
      } else {
        assertThat(machine.run(step.command()))
            .contains("/etc/kubernetes/pki/sa.key", Plane.ENCRYPTION, "manifests/etcd.yaml");
      }
    }
    assertThat(m1.run("cat /etc/fireweed/fireweed.yaml"))
        .isEqualTo(m3.run("cat /etc/fireweed/fireweed.yaml"));
  }

  private void backUp() {
    plane.machines.forEach(machine -> machine.await("fireweed backup"));
  }

  private void remember() {
    m1.run("kubectl create configmap made-" + System.nanoTime() + " -n shop");
    objects =
        m1.attempt(OBJECTS)
            .requireSuccess()
            .out()
            .lines()
            .map(line -> line.replaceAll(" +", " "))
            .toList();
    backUp();
  }

  private void requireAsBefore() {
    plane.awaitWorking();
    for (Machine machine : plane.machines) {
      assertThat(
              machine
                  .run(OBJECTS)
                  .lines()
                  .map(line -> line.replaceAll(" +", " "))
                  .filter(line -> !line.contains("probe-")))
          .containsExactlyInAnyOrderElementsOf(
              objects.stream().filter(line -> !line.contains("probe-")).toList());
      assertThat(
              machine.run(
                  "kubectl get secret password -n shop -o jsonpath={.data.word} | base64 -d"))
          .isEqualTo("sesame");
      assertThat(
              machine.run(
                  "KUBECONFIG=/dev/null kubectl auth whoami -s https://"
                      + machine.address
                      + ":6443 --certificate-authority /etc/kubernetes/pki/ca.crt --token "
                      + token))
          .contains("system:serviceaccount:shop:robot");
      assertThat(machine.run("ls /etc/kubernetes/manifests-stopped 2>/dev/null || :")).isEmpty();
      assertThat(machine.count("failed-probe", "etcd")).isZero();
    }
  }

  /// {@return what the commands have said}
  private String recover() {
    long began = System.currentTimeMillis();
    String said =
        finish(
            steps("Recover").stream().map(step -> machineOf(step).begin(step.command())).toList());
    requireBarrier(began);
    return said;
  }

  private String finish(List<LoggedProcess> calls) {
    Supplier<String> said =
        () -> calls.stream().map(LoggedProcess::log).collect(Collectors.joining("--\n"));
    Eventually.within(
        Namespaces.PATIENCE,
        () -> said.get() + plane.lastWords(),
        () ->
            calls.stream().noneMatch(LoggedProcess::isAlive)
                || calls.stream().anyMatch(call -> !call.isAlive() && call.exitCode() != 0));
    assertThat(calls.stream().allMatch(call -> !call.isAlive() && call.exitCode() == 0))
        .as(() -> said.get() + plane.lastWords())
        .isTrue();
    return said.get();
  }

  /// Old clients have ended before a new member starts, and new ones start after all members.
  private void requireBarrier(long since) {
    plane.machines.forEach(one ->
        Eventually.within(
            Namespaces.PATIENCE,
            plane::lastWords,
            () ->
                Component.CLIENTS.stream()
                    .allMatch(client ->
                        last(one, "started", client.podName())
                            > Math.max(since, last(one, "ended", client.podName())))));
    LongSummaryStatistics members =
        plane.machines.stream().mapToLong(one -> last(one, "started", "etcd")).summaryStatistics();
    for (Machine machine : plane.machines) {
      for (Component client : Component.CLIENTS) {
        assertThat(last(machine, "ended", client.podName()))
            .as(plane::lastWords)
            .isLessThan(members.getMin());
        assertThat(last(machine, "started", client.podName()))
            .as(plane::lastWords)
            .isGreaterThan(members.getMax());
      }
      assertThat(last(machine, "started", "kube-scheduler"))
          .isGreaterThan(last(machine, "started", "kube-apiserver"));
    }
  }

  private static long last(Machine machine, String what, String pod) {
    return machine.events().stream()
        .filter(event -> event.what().equals(what) && event.pod().equals(pod))
        .mapToLong(Machine.Event::millis)
        .max()
        .orElse(0);
  }

  /// After an upgrade each manifest would found a cluster by itself. The second machine has lost
  /// the files of its kubelet too, and the third comes late.
  private void allDisksBlank() throws IOException {
    for (Machine machine : plane.machines) {
      plane.upgrade(machine);
      machine.close();
      new LocalDisk().deleteTree(machine.file("/var/lib/etcd"));
      new LocalDisk().deleteTree(machine.file("/var/lib/fireweed"));
    }
    new LocalDisk().deleteTree(m2.file("/var/lib/kubelet"));
    m2.boot();
    for (Machine machine : List.of(m1, m3)) {
      machine.boot();
      machine.awaitEvent("kubelet", "", 1);
      assertThat(machine.kubeletLog()).contains("guard-4", Code.DATA_DIR_EMPTY.tag());
      assertThat(machine.file("/etc/kubernetes/manifests")).isEmptyDirectory();
    }
    long began = System.currentTimeMillis();
    LoggedProcess early = m3.begin("fireweed node recover" + KIT);
    List<LoggedProcess> calls = new ArrayList<>(List.of(m1.begin("fireweed node recover" + KIT)));
    early.awaitLog("for the reports of [m2]");
    kill(early);
    calls.add(m2.begin("fireweed node recover" + KIT));
    calls.forEach(call ->
        call.await(
            Namespaces.PATIENCE,
            "it waits for m3",
            () -> call.log().contains("before the clients start")));
    m1.awaitEvent("passed-startup", "etcd", 1);
    if (kind == Kind.OURS) {
      assertThat(m1.run("curl -s http://127.0.0.1:2381/readyz")).contains("[-]recovery");
    }
    assertThat(m1.count("started", "kube-apiserver")).isZero();
    calls.add(m3.begin("fireweed node recover" + KIT));
    assertThat(finish(calls))
        .contains("lost      whatever was written after revision", "systemctl restart kubelet");
    requireBarrier(began);
    // The flag that the upgrade has removed is back, and has cost no restart.
    for (Machine machine : plane.machines) {
      assertThat(machine.count("started", "etcd")).isOne();
      machine.run("grep -q initial-cluster-state=existing /etc/kubernetes/manifests/etcd.yaml");
    }
  }

  private static void kill(LoggedProcess call) {
    ProcessHandle.of(call.pid())
        .orElseThrow()
        .descendants()
        .forEach(ProcessHandle::destroyForcibly);
    call.awaitEnd();
  }

  /// Empties its disk while the kubelet runs, which starts etcd again and again.
  private void wipe(Machine machine) {
    long ends = machine.count("ended", "etcd");
    machine.run(
        "pkill -STOP -f '[-]-name="
            + machine.name
            + "'; rm -r /var/lib/etcd; pkill -KILL -f '[-]-name="
            + machine.name
            + "'");
    machine.awaitEvent("ended", "etcd", ends + 2);
  }

  private void twoLostAndKilledAtEachStep() {
    m3.run("kubectl create configmap only-on-disks -n shop");
    m1.await("kubectl get configmap only-on-disks -n shop");
    objects = m1.run(OBJECTS).lines().map(line -> line.replaceAll(" +", " ")).toList();
    wipe(m2);
    wipe(m3);
    long began = System.currentTimeMillis();
    List<LoggedProcess> others =
        Stream.of(m2, m3).map(one -> one.begin("fireweed node recover" + KIT)).toList();
    Set<String> seen = new HashSet<>();
    Function<LoggedProcess, Optional<String>> news =
        call ->
            call.log()
                .lines()
                .map(line -> line.replaceAll("[0-9a-f]{6,}|\\d+|\\[.*]", ""))
                .filter(line ->
                    line.matches(
                            "(plan|moved|no quorum|the backups|building|the old|starting|waiting).*")
                        && !seen.contains(line))
                .findFirst();
    for (int round = 0; ; round++) {
      assertThat(round).isLessThan(60);
      LoggedProcess call = m1.begin("exec fireweed node recover" + KIT);
      Eventually.within(
          Namespaces.PATIENCE,
          () -> call.log() + plane.lastWords(),
          () -> !call.isAlive() || news.apply(call).isPresent());
      if (!call.isAlive() || call.log().contains("starting kube-scheduler")) {
        finish(List.of(call));
        break;
      }
      kill(call);
      // It may have done all its work before the signal came.
      if (call.log().contains("starting kube-scheduler")
          && m1.attempt("test -e /var/lib/etcd/.fireweed-node").exitCode() != 0) {
        break;
      }
      news.apply(call).ifPresent(seen::add);
      for (Component pod : Component.values()) {
        m1.run(
            "cd /etc/kubernetes; [ -s manifests/%s ] || [ -s manifests-stopped/%<s ]"
                .formatted(pod.fileName()));
      }
    }
    assertThat(seen).hasSizeGreaterThan(5);
    finish(others);
    requireBarrier(began);
  }

  /// Since that moment a namespace was deleted, and the key of its Secret has left the machines.
  private void backBeforeMistake() throws IOException {
    m1.run("fireweed pin /mnt/backup/etcd@latest --name before-change" + KIT);
    m1.run("kubectl delete namespace shop; kubectl create namespace later");
    for (Machine machine : plane.machines) {
      plane.encryptWith(machine, "k2");
    }
    backUp();
    assertThat(follow("Undo a deletion")).contains("fireweed put-back");
    for (Page.Step step : Page.of("docs/restore/go-back.md").steps()) {
      if (!step.command().equals("fireweed node recover")) {
        machineOf(step)
            .run(
                "export FIREWEED_IDENTITY=recovery-kit.txt WHEN=pin:before-change; "
                    + step.command());
      }
    }
    assertThat(recoverWithSavedKeyFile())
        .contains(
            "undone: deleted 1 deployment: shop/web",
            "undone: created 1 namespace: later",
            "undone: deleted 3 pods");
  }

  /// Each recovery refuses to start its API server, and prints the command that gets the key back.
  private String recoverWithSavedKeyFile() {
    long began = System.currentTimeMillis();
    List<LoggedProcess> calls = new ArrayList<>();
    for (Machine machine : plane.machines) {
      calls.add(
          machine.begin(
              "fireweed node recover%s 2>/var/lib/said && exit 1; cat /var/lib/said; sh -c \"$(grep -o 'fireweed files restore.*' /var/lib/said)\"; fireweed node recover%<s"
                  .formatted(KIT)));
    }
    String said = finish(calls);
    assertThat(said).contains("encrypted with the aesgcm key k1");
    requireBarrier(began);
    return said;
  }

  /// The API servers keep running with the key that they have read. Only earlier files have it.
  private void keyFileOverwritten() throws IOException {
    for (Machine machine : plane.machines) {
      Files.writeString(
          machine.file(Plane.ENCRYPTION),
          ApiServerKey.configuration(new ApiServerKey("aesgcm", "k1", 1)));
    }
    backUp();
    assertThat(m1.attempt("fireweed doctor" + KIT).requireExit(3).out())
        .contains("has another key of that name", "fireweed files restore");
    for (Machine machine : plane.machines) {
      machine.run("fireweed node stop; rm -r /var/lib/etcd/member");
    }
    recoverWithSavedKeyFile();
  }

  private void newAddresses() throws IOException {
    for (Machine machine : plane.machines) {
      machine.makeNew();
      machine.address = machine.address.replace("10.0.0.", "10.0.0.1");
    }
    for (Machine machine : plane.machines) {
      machine.boot();
    }
    assertThat(m1.attempt("fireweed node recover" + KIT).err()).contains(Code.WRONG_MACHINE.tag());
    m1.await(steps("New addresses").getFirst().command());
    // Nobody can report the old machines stopped, so their last backup must be old.
    m1.await("fireweed points file:/mnt/backup/etcd --max-age 70s 2>&1 | grep 'limit is 70 s'");
    for (Machine machine : plane.machines) {
      ProgramRun refused = machine.attempt("fireweed node recover" + KIT);
      assertThat(refused.exitCode()).as(refused.err()).isEqualTo(4);
      assertThat(refused.err())
          .contains("must be issued again", "peer.crt", "server.crt", "apiserver.crt");
      reissueCertificates(machine, refused);
    }
    assertThat(recover()).contains("load balancer", "systemctl enable --now fireweed-agent");
    assertThat(
            m2.run(
                "cd /var/lib/kubelet/pki; test -L kubelet-client-current.pem; cat kubelet-client-current.pem; stat -c %a /etc/kubernetes/pki/ca.key /etc/kubernetes/pki/ca.crt"))
        .isEqualTo("m2\n600\n644\n");
  }

  private static void reissueCertificates(Machine machine, ProgramRun refused) {
    machine.run(
        refused
            .err()
            .lines()
            .map(String::strip)
            .filter(line -> line.matches("(rm|kubeadm) .*"))
            .collect(Collectors.joining("\n")));
  }

  /// Two machines are replaced by blank ones at other addresses. Only printed commands are typed.
  private void twoGoneForGood() throws IOException {
    for (Machine machine : List.of(m2, m3)) {
      machine.makeNew();
      machine.address = "10.0.0.2" + machine.name.substring(1);
      machine.boot();
    }
    assertThat(m2.attempt("fireweed node join" + KIT).requireExit(4).err())
        .contains("on m1: fireweed doctor")
        .doesNotContain("--lost");
    m1.await("fireweed points file:/mnt/backup/etcd --max-age 70s 2>&1 | grep 'limit is 70 s'");
    assertThat(m1.run(printed(m1, "machine-silent", "node recover --lost m2,m3 --without m2,m3")))
        .contains("the cluster has 1 of 3 members");
    m1.await("fireweed backup");
    assertThat(m1.attempt("fireweed status").requireExit(3).out())
        .contains("the cluster has 1 of 3 members", "fireweed node join");
    printed(m1, "recovery-missed: the cluster has 1 of 3 members", "node join");

    assertThat(m2.attempt("fireweed node recover" + KIT).requireExit(4).err())
        .contains("fireweed node join")
        .doesNotContain("--lost");
    assertThat(
            m2.attempt(
                    "fireweed recover /mnt/backup/etcd --lost m1,m2,m3 --members m2=https://%s:2380%s"
                        .formatted(m2.address, KIT))
                .requireExit(4)
                .err())
        .contains("m1");
    for (Machine machine : List.of(m2, m3)) {
      String join = printed(machine, "reinstalled", "node join");
      ProgramRun refused = machine.attempt(join).requireExit(4);
      assertThat(refused.err()).contains("must be issued again", "peer.crt", "apiserver.crt");
      assertThat(m1.attempt("fireweed doctor").out())
          .as("the cluster is unchanged")
          .contains(machine == m2 ? "has 1 of 3 members" : "has 2 of 3 members");
      reissueCertificates(machine, refused);
      assertThat(machine.run(join)).contains("load balancer");
    }
    backUp();
    m1.await("fireweed doctor" + KIT + " >said; grep -q 'verdict  ready' said");
    assertThat(m1.attempt("fireweed status").out()).doesNotContain("of 3 members");
  }

  /// {@return the command with those words that `doctor` prints for a situation}
  private static String printed(Machine machine, String situation, String words) {
    ProgramRun doctor = machine.attempt("fireweed doctor" + KIT);
    assertThat(doctor.out()).as(doctor.toString()).startsWith("problem  " + situation);
    assertThat(doctor.toString()).containsOnlyOnce("problem  ").doesNotContain("\tat ", "\nok  ");
    return PrintedHint.in(doctor.out()).stream()
        .map(PrintedHint::text)
        .filter(command -> command.startsWith("fireweed " + words))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + words + " in " + doctor));
  }
}
