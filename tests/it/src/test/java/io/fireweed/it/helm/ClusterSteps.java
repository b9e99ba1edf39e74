package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Page;
import io.fireweed.it.machines.SystemdMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The life of a cluster with TLS, authentication and encrypted backups. Each step leaves three
/// ready members that hold the recorded writes.
final class ClusterSteps {
  private static final String PODS = "app.kubernetes.io/instance=etcd";
  private static final String UPGRADE = Namespace.commands("Upgrade", "helm upgrade");

  private final Namespace namespace;
  private final RecordedWrites writes;

  ClusterSteps(Namespace namespace) {
    this.namespace = namespace;
    this.writes = new RecordedWrites(namespace);
  }

  void install() {
    namespace.prepare();
    assertThat(namespace.follow("Run a cluster"))
        .contains("started, etcd-0", "started, etcd-1", "started, etcd-2");
    writes.start("etcd");
    assertThat(
            namespace.refusal(
                "kubectl exec etcd-0 -- env -u ETCDCTL_USER -u ETCDCTL_PASSWORD etcdctl get a"))
        .contains("permission denied");
  }

  void printUsage() {
    new ContainerUsage(namespace, writes).print();
  }

  void upgrade() {
    assertThat(namespace.refusal(UPGRADE + " --set replicas=1")).contains("lose the quorum");
    assertThat(namespace.refusal(UPGRADE + " --set tls.secret=")).contains("members' addresses");
    namespace.run("echo 'etcd: {flags: {quota-backend-bytes: \"3000000000\"}}' >>cluster.yaml");
    roll();
  }

  /// Installs with the program, the chart and the image of an earlier release, and upgrades to
  /// those of the checkout while a client writes.
  void upgradeFrom(Path packages) {
    String image = deliver(packages);
    namespace.prepare("/mnt/last-release/bin/fireweed init --encrypt");
    namespace.run("rm fireweed-*.tgz; ln -s /mnt/last-release/fireweed-*.tgz .");
    namespace.follow("Run a cluster");
    String version = "kubectl exec etcd-0 -- fireweed version";
    assertThat(namespace.run(version)).contains(image.substring(image.indexOf(':') + 1));
    writes.start("etcd");
    RecordedWrites.Write before = writes.awaitStored("etcd-0");

    namespace.run("rm fireweed-*.tgz; ln -s /mnt/fireweed-*.tgz .");
    roll();

    assertThat(namespace.run(version)).isEqualTo(namespace.run("fireweed version"));
    List.of("etcd-0", "etcd-1", "etcd-2").forEach(writes::awaitStored);
    assertThat(namespace.run("kubectl exec etcd-0 -- fireweed points"))
        .contains("etcd-0", "etcd-1", "etcd-2")
        .doesNotContainPattern("(?m)^(hole|history|conflict|alarm) ");
    namespace.unlocked(() ->
        namespace.run(
            "kubectl exec etcd-0 -- fireweed get @rev:%d %s -c /etc/fireweed/fireweed.yaml"
                .formatted(before.revision(), before.key())));
    writes.stop();
    namespace.run("helm uninstall etcd --wait; ctr -n k8s.io images rm " + image);
  }

  /// Unpacks the program on the node, and imports the image. {@return the name of the image}
  private String deliver(Path packages) {
    String copy = "mkdir -p \"$1\"; cp \"$0\"/fireweed-*.tgz \"$0\"/fireweed-*.tar* \"$1\"";
    Path shared = namespace.node().room().shared().resolve("last-release");
    ProgramRun.of(
            List.of("sh", "-ec", copy, packages.toString(), shared.toString()),
            Map.of(),
            Duration.ofMinutes(5))
        .requireSuccess();
    return namespace
        .node()
        .run(
            """
            cd /mnt/last-release
            tar -xf fireweed-*.tar.gz --strip-components 1
            ctr -n k8s.io images import fireweed-*.oci.tar >/dev/null
            ctr -n k8s.io images ls -q | grep -x 'localhost/fireweed:[0-9.]*' | sort -V | head -1
            """);
  }

  /// The later steps recover with the new kit alone. The annotation hastens the kubelet.
  void changeKey() {
    namespace.run(
        """
        (set -a; . ./storage.env; fireweed rekey --identity recovery-kit.txt --output new-kit.txt)
        mv new-kit.txt recovery-kit.txt
        sed -i "s/age1[a-z0-9]*/$(grep -om1 'age1[a-z0-9]*' recovery-kit.txt)/" values.yaml
        """);
    namespace.run(UPGRADE);
    namespace.run("kubectl annotate pods -l " + PODS + " rekeyed=yes");

    namespace.await("kubectl exec etcd-0 -- fireweed status | grep 'destroy the old kit'");
  }

  /// At first the evicted pod has no node to go to, so the other two must stay.
  void drain() {
    String drain = "kubectl drain --delete-emptydir-data --pod-selector " + PODS + " ";
    String first = namespace.nodeOf("etcd-0");
    String second = namespace.nodeOf("etcd-1");
    List<String> members = members();
    namespace.run("kubectl cordon m1 m2 m3; " + drain + first);
    assertThat(namespace.refusal(drain + second + " --timeout 5s")).contains("disruption budget");
    assertThat(namespace.refusal(UPGRADE + " --set podLabels.a=b")).contains("lose the quorum");
    writes.requireAll();

    namespace.run("kubectl uncordon " + second);
    requireWhole();
    assertThat(namespace.nodeOf("etcd-0")).isEqualTo(second);
    assertThat(members()).isEqualTo(members);
    namespace.run("kubectl uncordon m1 m2 m3");
  }

  void killFireweed() {
    String containers = namespace.containers("etcd-0");
    namespace.run("kubectl exec etcd-0 -- sh -c 'kill -9 $(pidof java)'");
    namespace.awaitLog("etcd-0", "fireweed has ended");
    namespace.run("kubectl wait --for condition=Ready pod/etcd-0 --timeout 0");
    writes.awaitStored("etcd-0");
    assertThat(namespace.containers("etcd-0")).isEqualTo(containers);
  }

  void loseOneVolume() {
    List<String> before = members();
    namespace.follow("Replace a volume");
    requireWhole();
    assertThat(members()).hasSize(3).filteredOn(before::contains).hasSize(2);
    IO.println(
        namespace.run(
            "kubectl get pod etcd-1 -o jsonpath='started {.status.startTime}, ready {.status.conditions[?(@.type==\"Ready\")].lastTransitionTime}'"));
  }

  /// The bucket is away at first, so that only the surviving volume has the last writes.
  void loseTwoVolumes() {
    namespace.run("systemctl stop minio");
    RecordedWrites.Write survivor = writes.awaitNext();
    assertThat(namespace.run("kubectl exec etcd-0 -- etcdctl get " + survivor.key()))
        .contains(survivor.key());
    destroy("etcd-1", "etcd-2");
    namespace.run("systemctl start minio");
    namespace.awaitLog("etcd-0", "node recover --lost etcd-1,etcd-2$");
    recover(Namespace.commands("Recover a lost quorum", ""));
    writes.forgiveAfter(survivor);
  }

  void loseAllVolumes() {
    RecordedWrites.Write stored = writes.awaitStored("etcd-0");
    destroy("etcd-0", "etcd-1", "etcd-2");
    recoverAsTheLogSays();
    writes.forgiveAfter(stored);
  }

  void loseNamespace() {
    RecordedWrites.Write stored = writes.awaitStored("etcd-0");
    namespace.delete();
    writes.stop();
    namespace.create();
    namespace.follow("Prepare the repository", "kubectl");
    namespace.follow("Prepare the repository", "grep");
    namespace.follow("Run a cluster", "kubectl create");
    namespace.follow("Run a cluster", "helm install");
    recoverAsTheLogSays();
    writes.start("etcd");
    writes.forgiveAfter(stored);
  }

  void restartWithoutBucket() {
    namespace.run("systemctl stop minio");
    namespace.deletePods("-l " + PODS);
    requireWhole();
    namespace.run("systemctl start minio");
    writes.awaitStored("etcd-0");
  }

  /// The volume follows its pod to another node, as a network disk does.
  void loseNode() {
    SystemdMachine node = namespace.node().room().machine(3);
    String listPods = "kubectl get pods -o name --field-selector spec.nodeName=m3 -l " + PODS;
    String pod = namespace.run(listPods);
    assertThat(pod).hasLineCount(1);
    List<String> members = members();

    node.cutPower();
    writes.requireAll();
    namespace.run("NODE=m3\n" + Namespace.commands("Replace a dead node", ""));
    namespace.await("kubectl get " + pod + " -o jsonpath={.spec.nodeName} | grep 'm[12]'");

    requireWhole();
    assertThat(members()).isEqualTo(members);
    node.start();
    namespace.run("kubectl taint node m3 node.kubernetes.io/out-of-service-");
  }

  void changeStoragePassword() {
    String containers = namespace.containers("etcd-0");
    namespace.run(
        """
        sed -i s/only-for-tests/new-only-for-tests/ storage.env /etc/systemd/system/minio.service
        systemctl daemon-reload
        systemctl restart minio
        kubectl create secret generic storage --from-env-file storage.env --dry-run=client -o yaml | kubectl replace -f -
        """);
    namespace.follow("Unlock the backups", "kubectl annotate");

    writes.awaitStored("etcd-0");
    namespace.run("kubectl exec etcd-0 -- fireweed points");
    assertThat(namespace.containers("etcd-0")).isEqualTo(containers);
  }

  /// The test's volumes cannot grow, so only the StatefulSet changes.
  void enlargeVolumes() {
    String containers = namespace.containers("etcd-2");
    namespace.run("echo 'persistence: {size: 20Gi}' >>cluster.yaml");
    assertThat(namespace.refusal(UPGRADE)).contains("Enlarge the volumes");

    namespace.follow("Enlarge the volumes", "kubectl delete");
    namespace.follow("Upgrade");

    requireWhole();
    assertThat(namespace.containers("etcd-2")).isEqualTo(containers);
  }

  /// Another release gets the certificate of this one, which lacks its names.
  void installWithWrongCertificate() {
    namespace.run(
        """
        (set -a; . ./storage.env; fireweed init s3://backups/other --encrypt=false)
        helm install other fireweed-*.tgz --set replicas=1,repository=s3://backups/other,storageSecret=storage,tls.secret=etcd-tls,allowUnencryptedBackups=true
        """);
    namespace.awaitLog("other-0", "member.*certificate-unusable");
    assertThat(namespace.run("kubectl logs other-0")).doesNotContain("node recover");
    namespace.run("helm uninstall other");
  }

  void switchToOurServer() {
    namespace.run(
        "echo \"etcd: {image: '$(ctr -n k8s.io images ls -q name~=fireweed:)'}\" >>cluster.yaml");
    roll();
    assertThat(namespace.run("kubectl exec etcd-0 -- pidof java").split(" ")).hasSize(2);
    loseOneVolume();
  }

  void installSecondRelease() {
    namespace.run(
        "helm install twin fireweed-*.tgz -f values.yaml --set replicas=1,allowAnonymousAccess=true");
    namespace.awaitLog("twin-0", "repository-in-use");

    assertThat(namespace.run("kubectl logs twin-0 -c etcd"))
        .contains("waiting for a permit")
        .doesNotContain("starting etcd");
    assertThat(namespace.run("ls /disk/minio/backups/" + namespace.name() + "/etcd"))
        .contains("etcd-0")
        .doesNotContain("twin");
    namespace.run("helm uninstall twin; kubectl delete pvc data-twin-0");
    requireWhole();
  }

  void growAndShrink() {
    List<String> three = members();
    String containers = namespace.containers("etcd-2");
    scale(5);
    assertThat(members()).hasSize(5).allMatch(member -> member.endsWith("false"), "is no learner");
    scale(3);
    namespace.follow("Shrink");

    requireWhole();
    assertThat(members()).isEqualTo(three);
    assertThat(namespace.containers("etcd-2")).isEqualTo(containers);
  }

  void goBackInTime() {
    RecordedWrites.Write wanted = writes.awaitNext();
    RecordedWrites.Write unwanted = writes.awaitStored("etcd-0");
    recover(
        Page.of("docs/restore/go-back.md").steps().stream()
            .filter(step -> step.machine() == 1 || !step.command().equals("fireweed node recover"))
            .map(step -> "kubectl exec etcd-%d -- %s".formatted(step.machine() - 1, step.command()))
            .collect(Collectors.joining("\n", "WHEN=rev:" + wanted.revision() + "\n", "")));
    assertThat(writes.forgiveAfter(wanted)).contains(unwanted);
  }

  void requireNoAlarm() {
    namespace.run("helm test etcd");
  }

  /// Another release: one member of Fireweed's server, without TLS, authentication or encryption.
  /// It then grows to three.
  void runOurServer() {
    namespace.run(
        "helm install ours fireweed-*.tgz --set replicas=1,repository=s3://backups/ours,storageSecret=storage,allowUnencryptedBackups=true,allowAnonymousAccess=true,etcd.image=$(ctr -n k8s.io images ls -q name~=fireweed:)");
    namespace.awaitLog("ours-0", "backups-not-found");
    namespace.run(
        """
        kubectl exec ours-0 -- fireweed init
        kubectl rollout status statefulset/ours
        kubectl exec ours-0 -- etcdctl put a kept
        """);
    namespace.deletePods("ours-0");
    namespace.await("kubectl wait --for condition=Ready pod/ours-0");
    assertThat(namespace.await("kubectl exec ours-0 -- etcdctl get a")).endsWith("kept");
    namespace.run(
        """
        helm upgrade ours fireweed-*.tgz --reuse-values --set replicas=3
        kubectl rollout status statefulset/ours
        kubectl exec ours-2 -- etcdctl get a | grep kept
        helm test ours
        helm uninstall ours --wait
        """);
  }

  /// Applies values that restart the pods. At no moment may two of them be unready.
  private void roll() {
    List<String> members = members();
    String containers = namespace.containers("etcd-0");
    RecordedWrites.Write before = writes.awaitNext();
    namespace.run(
        "systemd-run --collect --same-dir -E KUBECONFIG --unit ready -p StandardOutput=truncate:$PWD/ready kubectl get statefulset etcd --watch --no-headers");

    namespace.follow("Upgrade");

    assertThat(namespace.run("systemctl stop ready; cat ready"))
        .contains("2/3")
        .doesNotContain("1/3", "0/3");
    requireWhole();
    assertThat(namespace.containers("etcd-0")).isNotEqualTo(containers);
    assertThat(members()).isEqualTo(members);
    IO.println("the longest pause of the writes was " + writes.longestPauseMillis(before) + " ms");
  }

  private void scale(int replicas) {
    namespace.run("sed -i 's/^replicas: .*/replicas: " + replicas + "/' cluster.yaml");
    namespace.run(UPGRADE);
    namespace.follow("Upgrade", "kubectl rollout");
    namespace.awaitReady(replicas);
  }

  /// Deletes pods and their volumes. They are frozen first, so that they cannot save anything more.
  private void destroy(String... pods) {
    String names = String.join(" ", pods);
    namespace.run("for pod in " + names + "; do kubectl delete pvc data-$pod --wait=false; done");
    SystemdMachine.runOnAll(
        Stream.of(pods).map(namespace::machineOf).distinct().toList(),
        "kill -STOP $(grep -lsE '%s' /proc/[0-9]*/cgroup | cut -d/ -f3)"
            .formatted(
                Stream.of(pods)
                    .map(namespace::containers)
                    .collect(Collectors.joining(" "))
                    .replace(' ', '|')));
    namespace.deletePods(names, "--grace-period=1");
  }

  private void recoverAsTheLogSays() {
    String command =
        namespace.awaitLog("etcd-0", "kubectl exec .* node recover --lost [-a-z0-9,]*$");
    assertThat(namespace.run("kubectl logs etcd-0 -c etcd")).doesNotContain("starting etcd");
    recover(command);
  }

  private void recover(String commands) {
    namespace.unlocked(() -> {
      IO.println(namespace.run(commands));
      namespace.awaitReady(3);
    });
  }

  private void requireWhole() {
    namespace.awaitReady(3);
    writes.requireAll();
  }

  private List<String> members() {
    return namespace.await("kubectl exec etcd-0 -- etcdctl member list").lines().toList();
  }
}
