package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;

/// The chart beside somebody else's etcd, and the move from that etcd into the chart's own.
final class ExistingEtcdSteps {
  private static final String SUM_OLD_VOLUMES =
      "for volume in $(kubectl get pvc -l app=old-etcd -o jsonpath={..volumeName}); do find /mnt/volumes/$volume -type f -exec cksum {} +; done | sort";

  private final Namespace namespace;
  private final RecordedWrites writes;

  ExistingEtcdSteps(Namespace namespace) {
    this.namespace = namespace;
    this.writes = new RecordedWrites(namespace);
  }

  void startOldEtcd() {
    namespace.prepare();
    namespace.follow("Run a cluster", "kubectl create secret");
    namespace.run(
        """
        kubectl create -f /mnt/helm/old-etcd.yaml
        kubectl rollout status statefulset/old-etcd
        kubectl exec old-etcd-0 -- sh -ec "etcdctl user add root:$(cat password); etcdctl put /shop/price 7; etcdctl auth enable"
        """);
    writes.start("old-etcd");
  }

  void backUp() {
    assertThat(namespace.follow("Back up an existing etcd")).contains("covered");
    namespace.run("kubectl get podmonitor/backup prometheusrule/backup");
    namespace.deletePods("old-etcd-1");
    writes.awaitStored("backup-0");
  }

  void undo() {
    namespace.run("kubectl exec backup-0 -- etcdctl del /shop/price");
    writes.awaitStored("backup-0");
    namespace.unlocked(() -> {
      String offer =
          namespace.await(
              Namespace.commands("Undo a deletion", "")
                  + " 2>&1 | grep 'fireweed put-back' | tail -1 | grep .");
      namespace.run("kubectl exec backup-0 -- " + offer);
    });
    assertThat(namespace.run("kubectl exec backup-0 -- etcdctl get /shop/price")).endsWith("\n7");
  }

  void openPage() {
    String background = "systemd-run --same-dir -E KUBECONFIG --unit ";
    namespace.run(
        background + "page " + Namespace.quoted("kubectl exec -it backup-0 -- fireweed ui"));
    String address = namespace.await("journalctl -u page | grep -om1 'http://127[^ ]*'");
    namespace.run(background + "forward " + Namespace.quoted("kubectl port-forward backup-0 9480"));

    assertThat(namespace.await("curl -sSfL -c cookies '" + address + "'")).contains("app.js");
    namespace.run("systemctl stop page forward");
  }

  void moveIn() {
    writes.stop();
    namespace.unlocked(() -> {
      namespace.follow("Move in from another chart");
      namespace.run("kubectl wait --for delete pod -l app=old-etcd --timeout 5m");
      String oldVolumes = namespace.run(SUM_OLD_VOLUMES);
      assertThat(
              namespace.refusal(
                  "helm install old-etcd fireweed-*.tgz -f values.yaml -f cluster.yaml"))
          .contains("data-old-etcd-0 belongs to another chart");
      namespace.run(namespace.awaitLog("etcd-0", "kubectl exec .* recover .*--members [^;]*"));
      namespace.run(Namespace.quoted("kubectl exec etcd-0 -- fireweed node recover"));
      namespace.awaitReady(3);
      assertThat(namespace.run(SUM_OLD_VOLUMES)).contains("snap/db").isEqualTo(oldVolumes);
    });
    writes.start("etcd");
    writes.requireAll();
    namespace.run("helm test etcd");
    writes.stop();
    namespace.delete();
  }
}
