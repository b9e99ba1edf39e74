package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;

/// The upkeep of one member with TLS, authentication and encrypted backups. Each step leaves it
/// ready, with its first key and with working backups.
record UpkeepSteps(Namespace namespace) {
  /// The volume is a tmpfs, which can be filled and enlarged.
  void install() {
    namespace.prepare();
    GuideCertificates.make(
        namespace.node().room().shared().resolve(namespace.name()), namespace.name());
    namespace.run(
        """
        mount --mkdir -t tmpfs -o size=500m,mode=755 small /disk/small
        kubectl create -f - <<END
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: small}
        spec:
          storageClassName: local
          claimRef: {namespace: %s, name: data-etcd-0}
          capacity: {storage: 20Gi}
          accessModes: [ReadWriteOnce]
          local: {path: /disk/small}
          nodeAffinity: {required: {nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]]}}
        END
        sed -i 's/^replicas: .*/replicas: 1/' cluster.yaml
        """
            .formatted(namespace.name()));

    assertThat(namespace.follow("Run a cluster")).containsPattern("Phase: +Succeeded");

    namespace.await("test -z \"$(kubectl get pod etcd-test --ignore-not-found)\"");
    namespace.run("test -d /disk/small/data/member; kubectl exec etcd-0 -- etcdctl put first kept");
  }

  /// No pod of this release is ever scheduled, so its update cannot get past the last pod.
  void correctValue() {
    String release =
        " typo fireweed-*.tgz --set repository=s3://backups/typo,allowUnencryptedBackups=true,allowAnonymousAccess=true,nodeSelector.disk=";
    String selectorOf = "kubectl get pod -o jsonpath={.spec.nodeSelector.disk} ";
    namespace.run("helm install" + release + "mistyped");
    namespace.await("kubectl get pods typo-0 typo-1 typo-2");
    namespace.run("helm upgrade" + release + "corrected");
    namespace.await(
        "kubectl get statefulset typo -o jsonpath={.status.observedGeneration} | grep -x 2");

    namespace.deletePods("typo-0");

    assertThat(namespace.await(selectorOf + "typo-0")).isEqualTo("corrected");
    namespace.run(
        "helm upgrade" + release + "corrected,updateStrategy=OnDelete; helm uninstall typo");
  }

  /// etcd ends when its db has to grow.
  void fillVolume() {
    namespace.await(
        """
        head -c 500M /dev/zero >>/disk/small/filler || true
        yes | head -c 1000000 | kubectl exec -i etcd-0 -- etcdctl put large || true
        kubectl logs etcd-0 -c etcd | grep 'etcd has ended'
        """);
    namespace.awaitLog("etcd-0", "member.*not-enough-space.*is full");
    assertThat(namespace.run("kubectl logs etcd-0"))
        .contains("Enlarge the volumes")
        .doesNotContain("recovery-needed", "certificate-unusable");

    namespace.run("mount -o remount,size=2g /disk/small");

    requireWhole();
  }

  /// The new certificate comes too early at first.
  void changeAuthority() {
    namespace.follow("Change the authority", "cat ");
    namespace.run(
        "kubectl create secret generic etcd-tls --from-file ca.crt=both.crt --from-file new/tls.crt --from-file new/tls.key --dry-run=client -o yaml | kubectl replace -f -");
    namespace.follow("Unlock the backups", "kubectl annotate");
    namespace.awaitLog("etcd-0", "certificate-unusable.*refuses the certificate");

    namespace.follow("Change the authority");

    requireWhole();
    namespace.run("kubectl exec etcd-0 -- cat /secrets/tls/ca.crt | cmp - new/ca.crt");
  }

  void changeUser() {
    namespace.run(
        "helm uninstall etcd; echo 'podSecurityContext: {runAsUser: 4711}' >>cluster.yaml");
    // The kubelet leaves the modes of a local volume alone while another pod has mounted it.
    namespace.await(
        """
        test -z "$(kubectl get pod etcd-0 --ignore-not-found)"
        test -z "$(grep local-volume/small /proc/mounts)"
        """);

    namespace.follow("Run a cluster", "helm install");

    requireWhole();
    assertThat(namespace.run("kubectl exec etcd-0 -- id -u")).isEqualTo("4711");
  }

  /// The new member replaces files of the former user.
  void recoverAsNewUser() {
    namespace.unlocked(() ->
        namespace.run(
            """
            kubectl exec etcd-0 -- fireweed node stop
            kubectl exec etcd-0 -- fireweed node recover --timeout 5m
            """));
    requireWhole();
  }

  private void requireWhole() {
    namespace.awaitReady(1);
    assertThat(namespace.await("kubectl exec etcd-0 -- etcdctl get first")).endsWith("kept");
    namespace.await("kubectl exec etcd-0 -- etcdctl put last $RANDOM");
    namespace.await("kubectl exec etcd-0 -- fireweed backup");
    namespace.await(
        "kubectl exec etcd-0 -- fireweed status | tee /dev/stderr | grep ': covered, says this'");
  }
}
