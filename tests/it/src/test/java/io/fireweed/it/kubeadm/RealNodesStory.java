package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Page;
import io.fireweed.it.machines.MachineRoom;
import io.fireweed.it.machines.SystemdMachine;
import io.fireweed.it.packages.UnpackedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `docs/kubernetes.md` as typed, on three nodes with a real systemd, containerd, kubelet and
/// kubeadm. One cluster goes through every chapter in turn.
///
/// `-Dkubeadm.only=PATTERN` chooses chapters by name, and [MachineRoom] can save the cluster
/// between them. The checkout is packaged first, unless `-Dfireweed.packages=DIR` names packages.
final class RealNodesStory implements AutoCloseable {
  static final Page PAGE = Page.of("docs/kubernetes.md");

  private static final String KIT = " --identity recovery-kit.txt";
  private static final String FETCH_KIT = "cp /mnt/recovery-kit.txt .";
  private static final String RELEASE = "$(kubeadm version -o short)";

  /// kubeadm gives its trial Job 15 s, which is too little on a busy host. [Shop] runs its own.
  private static final String WITHOUT_JOB_CHECK = " --ignore-preflight-errors CreateJob";

  /// The kubelet goes on, makes the directory again, and starts etcd on it again and again.
  private static final String LOSE_DISK =
      """
      containers=$(ctr -n k8s.io containers ls -q 'labels."io.kubernetes.container.name"==etcd')
      rm -rf /var/lib/etcd
      for id in $containers; do ctr -n k8s.io tasks kill -s KILL $id || :; done
      """;

  final List<SystemdMachine> nodes;
  final SystemdMachine m1;
  private final Path folder;
  private final MachineRoom room;
  private final Shop shop;

  RealNodesStory(Path folder) {
    this.folder = folder;
    room = new MachineRoom(folder.resolve("machines"));
    nodes = Stream.of(1, 2, 3).map(room::machine).toList();
    m1 = nodes.getFirst();
    shop = new Shop(m1);
  }

  /// @param startAgents is run after `fireweed init`
  /// @param checkAgents is run whenever the cluster should be ready for the next disaster
  void tell(Runnable startAgents, Runnable checkAgents) throws IOException {
    room.assumePossible("kubeadm-cluster");
    if (!room.loadSaved()) {
      createCluster();
    }
    nodes.forEach(node ->
        node.await("kubectl get --raw /readyz -s https://10.0.0." + node.number() + ":6443"));
    Runnable ready =
        () -> {
          checkAgents.run();
          requireReady();
        };
    Map<String, Runnable> chapters = new LinkedHashMap<>();
    chapters.put("init", this::init);
    chapters.put("agents", startAgents);
    chapters.put("readyAtFirst", ready);
    chapters.put("upgrade", this::upgrade);
    chapters.put("readyAfterUpgrade", ready);
    chapters.put("undoWhileTerminating", this::undoWhileTerminating);
    chapters.put("undoWhenGone", this::undoWhenGone);
    chapters.put("oneDiskLost", () -> survive(this::oneDiskLost));
    chapters.put("readyAfterOneDisk", ready);
    chapters.put("allDisksLost", () -> survive(this::allDisksLost));
    chapters.put("readyAfterAllDisks", ready);
    chapters.put("oneMachineLost", () -> survive(this::oneMachineLost));
    chapters.put("readyAfterOneMachine", ready);
    chapters.put("allMachinesLost", () -> survive(this::allMachinesLost));
    chapters.put("readyAtLast", ready);
    chapters.keySet().removeIf(name -> !name.matches(System.getProperty("kubeadm.only", ".*")));
    chapters.forEach((name, chapter) -> {
      log(name);
      chapter.run();
    });
  }

  private void createCluster() throws IOException {
    String layer = folder.resolve("fireweed-layer").toString();
    room.call("kubeadm-cluster", "layer", UnpackedImage.assumePackages().toString(), layer);
    room.call("kubeadm-cluster", "up", "3", layer);
    shop.open();
  }

  private static String log(String text) {
    IO.println(LocalTime.now(ZoneOffset.UTC).withNano(0) + " " + text);
    return text;
  }

  private static List<Page.Step> steps(String heading) {
    List<Page.Step> steps =
        PAGE.steps().stream().filter(step -> step.heading().equals(heading)).toList();
    assertThat(steps).as(heading).isNotEmpty();
    return steps;
  }

  /// {@return what the commands of a section have printed}
  String follow(String heading) {
    return steps(heading).stream()
        .map(step -> log(room.machine(step.machine()).run(step.command())))
        .collect(Collectors.joining("\n"));
  }

  /// {@return a command that the page has outside its steps}
  static String quoted(String command) {
    assertThat(PAGE.text()).contains(command);
    return command;
  }

  /// The section's other commands need the agents, and are part of [#requireReady].
  private void init() {
    for (Page.Step step : steps("Set up")) {
      if (step.command().startsWith("fireweed init")) {
        String script =
            step.machine() == 1
                ? step.command()
                    + "; "
                    + quoted("grep '^#>' recovery-kit.txt >writing-keys.txt")
                    + "; cp recovery-kit.txt writing-keys.txt /mnt"
                : FETCH_KIT + "; cp /mnt/writing-keys.txt .; " + step.command();
        assertThat(log(room.machine(step.machine()).run(script))).doesNotContain("warning");
      }
    }
  }

  /// `doctor` runs on the machine, and warns unless the agent has saved the very files that it
  /// sees.
  void requireReady() {
    shop.requireReachableFromNewPod();
    log("the workloads answer");
    String doctor =
        quoted("fireweed doctor" + KIT) + " | tee doctor.log; grep -qx 'verdict  ready' doctor.log";
    assertThat(SystemdMachine.onAll(nodes, node -> node.await(doctor)))
        .noneMatch(said -> said.contains("may not read"));
    assertThat(m1.run(steps("Set up").getLast().command()))
        .contains(
            "/etc/kubernetes/pki/sa.key",
            "/var/lib/kubelet/instance-config.yaml",
            "/etc/default/kubelet");
    m1.await("kubeadm upgrade plan " + RELEASE + WITHOUT_JOB_CHECK);
  }

  private void upgrade() {
    for (SystemdMachine node : nodes) {

      node.run(
          node.equals(m1)
              ? "kubeadm upgrade apply -y " + RELEASE + WITHOUT_JOB_CHECK
              : "kubeadm upgrade node");
      node.run(
          "grep kube-apiserver:"
              + RELEASE
              + " /etc/kubernetes/manifests/*; systemctl restart kubelet");
      node.await(
          "pgrep -f '[i]nitial-cluster-state=existing'; curl -sf http://127.0.0.1:2381/readyz");
      log("upgraded m" + node.number());
    }
  }

  private void undoWhileTerminating() {
    undo(() -> {
      m1.run("kubectl delete namespace shop --wait=false");
      m1.await("kubectl get pods -n shop -l app=web | grep Terminating");
    });
  }

  private void undoWhenGone() {
    undo(() -> m1.run("kubectl delete namespace shop"));
  }

  private void undo(Runnable deletion) {
    shop.startBarePod();
    String job = shop.startJob();
    String container = shop.awaitBarePod("none");
    String answer = shop.awaitAnswer();
    String identities = shop.identities();
    String revision =
        m1.run("kubectl get --raw /api/v1/namespaces | jq -r .metadata.resourceVersion");

    deletion.run();
    String offer =
        m1.await(
            steps("Undo a deletion").getFirst().command()
                + " | awk -F@rev: '/put-back.* --namespace shop/ && $2 + 0 >= "
                + revision
                + "' | grep .");
    log(m1.run(log(offer.lines().toList().getLast())));

    shop.awaitSuccessorOf(answer);
    shop.finishJob(job);
    shop.awaitBarePod(container);
    assertThat(shop.identities()).isEqualTo(identities);
  }

  /// The last object before the disaster is one that only a running agent can have saved.
  private void survive(Runnable disaster) {
    String name = "before-" + System.nanoTime();
    m1.await(
        "kubectl get -n shop configmap %s || kubectl create -n shop configmap %<s".formatted(name));
    m1.await("fireweed get /mnt/backup/etcd@latest /registry/configmaps/shop/" + name + KIT);
    String identities = shop.identities();
    disaster.run();
    assertThat(shop.identities()).isEqualTo(identities);
  }

  private void oneDiskLost() {
    SystemdMachine m2 = room.machine(2);
    m2.run(LOSE_DISK);
    assertThat(m2.attempt("fireweed node recover" + KIT).requireExit(4).err())
        .contains("fireweed node join");
    join(m2);
  }

  private void oneMachineLost() {
    replace(List.of(room.machine(3)));
    join(room.machine(3));
  }

  private void join(SystemdMachine node) {
    assertThat(log(node.run(log(quoted("fireweed node join" + KIT)))))
        .contains("clients   started")
        .doesNotContain("warning");
  }

  /// One machine is rebooted as well, so that its guard acts.
  private void allDisksLost() {
    SystemdMachine.runOnAll(nodes, LOSE_DISK);
    m1.cutPower();
    m1.start();
    m1.await("systemctl is-active kubelet");
    assertThat(log(m1.run(quoted("journalctl -u fireweed-kubelet-guard"))))
        .containsPattern("fireweed node recover .*--identity KIT");
    assertThat(m1.run("ls /etc/kubernetes/manifests")).isEmpty();
    recover();
  }

  private void allMachinesLost() {
    replace(nodes);
    recover();
    room.machine(2).run("kubeadm upgrade node phase kubelet-config");
  }

  private void replace(List<SystemdMachine> lost) {
    lost.forEach(SystemdMachine::destroy);
    lost.forEach(SystemdMachine::start);
    SystemdMachine.runOnAll(lost, FETCH_KIT);
  }

  private void recover() {
    String restart = "systemctl restart kubelet";
    for (String said : SystemdMachine.runOnAll(nodes, log(steps("Recover").getFirst().command()))) {
      // The API servers take new leases all the time, and the last ticks do not know their lengths.
      // A member that the kubelet keeps starting may end in the middle of a handshake.
      assertThat(log(said))
          .contains(restart)
          .doesNotContainPattern("warning: (?!.*(leases|runs, but cannot be compared))");
    }
    SystemdMachine.runOnAll(nodes, restart);
  }

  @Override
  public void close() {
    room.close();
  }
}
