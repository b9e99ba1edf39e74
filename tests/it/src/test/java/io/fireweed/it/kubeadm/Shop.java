package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Checkout;
import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.nio.file.Files;

/// The workloads in the namespace `shop` of a real cluster, as one of its nodes sees them.
record Shop(SystemdMachine node) {
  private static final String ASK = "curl -sSf -m 5 http://10.96.0.80 | grep 'sesame apples'";
  private static final String JOB =
      """
      kubectl create -f - <<END
      apiVersion: batch/v1
      kind: Job
      metadata: {name: %s, namespace: shop}
      spec:
        backoffLimit: 0
        template:
          spec:
            restartPolicy: Never
            containers:
              - name: main
                image: localhost/busybox:1
                command: [sh, -c, "until test -e /mnt/%<s; do sleep 2; done"]
                volumeMounts: [{name: shared, mountPath: /mnt}]
            volumes: [{name: shared, hostPath: {path: /mnt}}]
      END
      """;

  void open() throws IOException {
    Files.copy(
        Checkout.root().resolve("tests/it/src/test/resources/kubeadm/shop.yaml"),
        node.room().shared().resolve("shop.yaml"));
    node.run("echo apples >/mnt/volumes/m2-a/list; kubectl create -f /mnt/shop.yaml");
  }

  /// {@return the web server's answer, which differs from one container to the next}
  String awaitAnswer() {
    return node.await(ASK);
  }

  /// Waits until the container that gave an answer is gone, and another answers.
  void awaitSuccessorOf(String answer) {
    node.await(ASK + " | grep -v '" + answer + "'");
    node.await("[ $(kubectl get pods -n shop -l app=web -o name | wc -l) = 1 ]");
    node.run(
        "kubectl wait -n shop deployment/web --for jsonpath={.status.readyReplicas}=1 --timeout 5m");
  }

  /// A new pod that reaches the web server by name needs controllers, scheduler, DNS and proxy.
  void requireReachableFromNewPod() {
    String job = "visit-" + System.nanoTime();
    awaitAnswer();
    node.await(
        """
        kubectl get job %s || kubectl create job %<s --image localhost/busybox:1 -- sh -c \
        'until printf "GET / HTTP/1.0\\n\\n" | nc -w 5 web.shop 80 | grep sesame; do sleep 2; done'
        kubectl wait job/%<s --for condition=Complete
        """
            .formatted(job));
  }

  void startBarePod() {
    node.run(
        "kubectl get -n shop pod/bare || kubectl run -n shop bare --image localhost/busybox:1 -- sh -c 'cat /proc/sys/kernel/random/uuid >/tmp/id; exec sleep 9999'");
  }

  /// {@return the id that the pod without a controller has made at its start} Waits until that
  /// differs from the given id.
  String awaitBarePod(String earlier) {
    return node.await("kubectl exec -n shop bare -- grep -v " + earlier + " /tmp/id");
  }

  /// {@return the name of a Job that runs until [#finishJob], and is allowed no failure}
  String startJob() {
    String job = "report-" + System.nanoTime();
    node.run(JOB.formatted(job));
    node.await("kubectl wait -n shop job/" + job + " --for jsonpath={.status.ready}=1");
    return job;
  }

  void finishJob(String job) {
    assertThat(
            node.await(
                "touch /mnt/%s; kubectl get -n shop job/%<s -o jsonpath={.status.conditions} | grep -E 'Complete|Failed'"
                    .formatted(job)))
        .doesNotContain("Failed");
  }

  /// {@return the names and UIDs of its objects, except for pods}
  String identities() {
    return node.await(
        "kubectl get -n shop deployments,replicasets,jobs,services,secrets,configmaps,pvc -o custom-columns=NAME:.metadata.name,UID:.metadata.uid");
  }
}
