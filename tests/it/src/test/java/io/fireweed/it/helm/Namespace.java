package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Page;
import io.fireweed.it.machines.SystemdMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A namespace at the `restricted` level, with its own repository, and the folder in which its
/// operator follows the guide.
record Namespace(SystemdMachine node, String name) {
  private static final Page GUIDE =
      Page.ofAll(
          "docs/helm.md",
          "docs/helm/connections.md",
          "docs/helm/operate.md",
          "docs/helm/recover.md",
          "docs/helm/move-in.md");

  private static final String INIT = "fireweed init";

  /// All nodes share a few cores, and five members share three nodes.
  private static final String CROWDED =
      """
      separateNodes: preferred
      etcd:
        flags: {bcrypt-cost: "4", heartbeat-interval: "250", election-timeout: "2500"}
        resources: {requests: {cpu: 70m}}
      fireweed:
        resources: {requests: {cpu: 35m}}
      """;

  /// Makes the namespace, the repository and the files of values.
  void prepare() {
    prepare(INIT);
  }

  /// @param init the command that stands in for the guide's `fireweed init`
  void prepare(String init) {
    Path shared = node.room().shared();
    ProgramRun.of(
            List.of("bash", shared + "/helm/make-credentials", shared + "/" + name),
            Map.of(),
            Duration.ofMinutes(5))
        .requireSuccess();
    run("cp ~/.kube/config kubeconfig; kubectl config set-context --current --namespace " + name);
    run("ln -s /mnt/fireweed-*.tgz .");
    create();
    run(commands("Prepare the repository", "").replace(INIT, init));
    write(
        "values.yaml",
        listing("image:")
                .replace("registry.example.org", "localhost")
                .replace("settings:", "settings:\n  backup: {every: 15s}")
                .replace("age1...", run("grep -om1 'age1[a-z0-9]*' recovery-kit.txt"))
            + listing("monitoring:")
            + CROWDED);
    write("backup.yaml", listing("externalEndpoints:"));
    write("cluster.yaml", listing("replicas:"));
  }

  void create() {
    run(
        "kubectl create namespace %s; kubectl label namespace %<s pod-security.kubernetes.io/enforce=restricted"
            .formatted(name));
  }

  void delete() {
    run("kubectl delete namespace " + name);
  }

  String run(String script) {
    return node.run(inFolder(script));
  }

  String await(String script) {
    return node.await(inFolder(script));
  }

  /// {@return the error of a command that must fail}
  String refusal(String command) {
    return node.attempt(inFolder(command)).requireExit(1).err();
  }

  /// Runs the commands of a section of the guide.
  String follow(String heading) {
    return follow(heading, "");
  }

  /// Runs only those commands of a section that begin with `start`.
  String follow(String heading, String start) {
    return run(commands(heading, start));
  }

  static String commands(String heading, String start) {
    List<String> commands =
        GUIDE.steps().stream()
            .filter(step -> step.heading().equals(heading))
            .map(Page.Step::command)
            .filter(command -> command.startsWith(start))
            .toList();
    assertThat(commands).as(heading).isNotEmpty();
    return String.join("\n", commands);
  }

  /// {@return a command that the guide has in its text}
  static String quoted(String command) {
    assertThat(GUIDE.text()).contains(command);
    return command;
  }

  /// Does some work while the pods have the recovery kit.
  void unlocked(Runnable work) {
    follow("Unlock the backups");
    try {
      await(
          "for pod in $(kubectl get pods -l app.kubernetes.io/name=fireweed -o name); do kubectl exec $pod -- ls /secrets/kit/recovery-kit.txt; done");
      work.run();
    } finally {
      run(quoted("kubectl delete secret recovery-kit"));
    }
  }

  /// Deletes pods of a StatefulSet, and waits until they are gone. `kubectl delete` can mistake a
  /// new pod of the same name for the old one, and then waits for ever.
  ///
  /// @param pods their names, or a selector
  void deletePods(String pods, String... flags) {
    String uids = " -o jsonpath={..metadata.uid}";
    String old = run("kubectl get pods " + pods + uids);
    run("kubectl delete pods --wait=false " + pods + " " + String.join(" ", flags));
    await(
        "left=$(kubectl get pods%s); for uid in %s; do [[ $left != *$uid* ]]; done"
            .formatted(uids, old));
  }

  /// Waits until the first `count` pods of the release `etcd` are ready.
  void awaitReady(int count) {
    await(
        "kubectl wait --for condition=Ready --timeout 1m $(seq -f pod/etcd-%g 0 "
            + (count - 1)
            + ")");
  }

  /// {@return the last match of a pattern in the log of a pod's Fireweed}
  String awaitLog(String pod, String pattern) {
    return await("kubectl logs %s | grep -oE '%s' | tail -1 | grep .".formatted(pod, pattern));
  }

  /// {@return the ids of a pod's containers, which change with every restart}
  String containers(String pod) {
    return run("kubectl get pod " + pod + " -o jsonpath={..containerStatuses[*].containerID}")
        .replace("containerd://", "");
  }

  String nodeOf(String pod) {
    return run("kubectl get pod " + pod + " -o jsonpath={.spec.nodeName}");
  }

  SystemdMachine machineOf(String pod) {
    return node.room().machine(Integer.parseInt(nodeOf(pod).substring(1)));
  }

  private void write(String file, String text) {
    run("cat >" + file + " <<'END'\n" + text + "END");
  }

  private static String listing(String start) {
    return GUIDE.listings("yaml").stream()
        .filter(text -> text.startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  private String inFolder(String script) {
    return "cd /mnt/%s; export KUBECONFIG=$PWD/kubeconfig\n%s"
        .formatted(name, script.replace("s3://backups/etcd", "s3://backups/" + name));
  }
}
