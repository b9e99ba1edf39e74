package io.fireweed.it.discover;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.text.ShellWord;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Lays the only machine of a control plane out as kubespray does: etcd is a service of the host,
/// and the real API server is a static pod that encrypts Secrets with `secretbox`.
///
/// The unit `kubelet` is a stand-in, which runs the command in the API server's manifest.
record KubesprayMachine(IsolatedMachine machine) {
  static final String ETCD_SSL = "/etc/ssl/etcd/ssl";
  static final String SSL = "/etc/kubernetes/ssl";
  static final String KEYS = SSL + "/secrets_encryption.yaml";
  static final String KUBECTL = "kubectl --cache-dir /run/kubectl ";
  static final String AS_ADMIN = KUBECTL + "--kubeconfig /etc/kubernetes/admin.conf ";

  private static final String HOST = "10.9.0.1";

  static EtcdPrograms etcd() {
    return EtcdPrograms.assumeFrom("3.5");
  }

  /// Installs and starts etcd, but not the API server.
  void installEtcd(Path folder) throws IOException {
    Authority authority = Authority.create(folder, "etcd-ca");
    machine.install(authority, ETCD_SSL + "/ca.pem");
    for (String name : List.of("member-node1", "admin-node1", "node-node1")) {
      String file = ETCD_SSL + "/" + name;
      machine.install(authority.issue(name, HOST), file + ".pem", file + "-key.pem");
    }
    machine.write(
        "/etc/systemd/system/etcd.service",
        "[Service]\nUser=root\nEnvironmentFile=-/etc/etcd.env\nExecStart=etcd\n");
    machine.write(
        "/etc/etcd.env",
        """
        ETCD_NAME=etcd1
        ETCD_DATA_DIR=/var/lib/etcd
        ETCD_ADVERTISE_CLIENT_URLS=https://%1$s:2379
        ETCD_LISTEN_CLIENT_URLS=https://%1$s:2379,https://127.0.0.1:2379
        ETCD_INITIAL_ADVERTISE_PEER_URLS=https://%1$s:2380
        ETCD_LISTEN_PEER_URLS=https://%1$s:2380
        ETCD_INITIAL_CLUSTER=etcd1=https://%1$s:2380
        ETCD_CLIENT_CERT_AUTH=true
        ETCD_TRUSTED_CA_FILE=%2$s/ca.pem
        ETCD_CERT_FILE=%2$s/member-node1.pem
        ETCD_KEY_FILE=%2$s/member-node1-key.pem
        ETCD_PEER_CLIENT_CERT_AUTH=true
        ETCD_PEER_TRUSTED_CA_FILE=%2$s/ca.pem
        ETCD_PEER_CERT_FILE=%2$s/member-node1.pem
        ETCD_PEER_KEY_FILE=%2$s/member-node1-key.pem
        ETCDCTL_CERT=%2$s/admin-node1.pem
        ETCDCTL_KEY=%2$s/admin-node1-key.pem
        """
            .formatted(HOST, ETCD_SSL));
    machine.run("ip addr add " + HOST + "/32 dev lo; systemctl start etcd");
    machine.awaitServing("etcd");
  }

  /// Installs and starts the API server.
  void installKubernetes(Path folder) throws IOException {
    Path programs = Checkout.root().resolve(".fireweed/kubernetes/bin");
    assumeTrue(
        Files.isExecutable(programs.resolve("kube-apiserver")),
        "Kubernetes is not here; .ci/kubernetes installs it");
    Authority authority = Authority.create(folder, "kubernetes");
    machine.install(authority, SSL + "/ca.crt");
    for (String name : List.of("apiserver", "admin")) {
      machine.install(
          authority.issue(name, HOST), SSL + "/" + name + ".crt", SSL + "/" + name + ".key");
    }
    machine.install(authority.issue("sa"), SSL + "/sa.pub", SSL + "/sa.key");
    machine.write(
        KEYS,
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
          - resources: [secrets]
            providers:
              - secretbox: {keys: [{name: key, secret: %s}]}
              - identity: {}
        """
            .formatted(machine.run("head -c 32 /dev/urandom | base64").out().strip()));
    machine.write(
        "/etc/kubernetes/admin.conf",
        """
        apiVersion: v1
        kind: Config
        current-context: own
        contexts: [{name: own, context: {cluster: own, user: admin}}]
        clusters: [{name: own, cluster: {server: "https://%1$s:6443", certificate-authority: %2$s/ca.crt}}]
        users: [{name: admin, user: {client-certificate: %2$s/admin.crt, client-key: %2$s/admin.key}}]
        """
            .formatted(HOST, SSL));
    machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", manifest());
    machine.write(
        "/run/kubelet.sh",
        "exec kube-apiserver $(sed -n 's/^ *- --/--/p'"
            + " /etc/kubernetes/manifests/kube-apiserver.yaml)\n");
    machine.run(
        "ln -s %s /etc/kubernetes/pki; ln -s %s/kube-apiserver %<s/kubectl /run/bin"
            .formatted(SSL, ShellWord.of(programs)));
    startKubelet();
  }

  void startKubelet() {
    machine.run("systemctl start kubelet");
    Eventually.within(
        Duration.ofMinutes(5),
        () -> machine.run("tail -n 30 /run/kubelet.log").out(),
        () ->
            machine
                    .attempt(
                        "%s get --raw /readyz && %<s get namespace default".formatted(AS_ADMIN))
                    .exitCode()
                == 0);
  }

  private static String manifest() {
    return """
    apiVersion: v1
    kind: Pod
    metadata:
      name: kube-apiserver
    spec:
      hostNetwork: true
      containers:
      - name: kube-apiserver
        command:
        - kube-apiserver
        - --advertise-address=%1$s
        - --bind-address=%1$s
        - --client-ca-file=%2$s/ca.crt
        - --encryption-provider-config=%4$s
        - --etcd-cafile=%3$s/ca.pem
        - --etcd-certfile=%3$s/node-node1.pem
        - --etcd-keyfile=%3$s/node-node1-key.pem
        - --etcd-servers=https://%1$s:2379
        - --service-account-issuer=https://kubernetes.default.svc.cluster.local
        - --service-account-key-file=%2$s/sa.pub
        - --service-account-signing-key-file=%2$s/sa.key
        - --service-cluster-ip-range=10.233.0.0/18
        - --tls-cert-file=%2$s/apiserver.crt
        - --tls-private-key-file=%2$s/apiserver.key
        volumeMounts:
        - {name: etcd-certs-0, mountPath: %3$s, readOnly: true}
        - {name: k8s-certs, mountPath: %2$s, readOnly: true}
      volumes:
      - {name: etcd-certs-0, hostPath: {path: %3$s, type: DirectoryOrCreate}}
      - {name: k8s-certs, hostPath: {path: %2$s, type: DirectoryOrCreate}}
    """
        .formatted(HOST, SSL, ETCD_SSL, KEYS);
  }
}
