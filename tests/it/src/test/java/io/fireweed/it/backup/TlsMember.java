package io.fireweed.it.backup;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.cluster.Kind;
import io.fireweed.net.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A member that lets in only clients with a certificate, and that of `root`.
final class TlsMember implements AutoCloseable {
  final RealEtcd etcd;

  private final Authority authority;
  private final Authority.Identity root;

  TlsMember(Path folder, Kind kind) {
    this(folder, kind, Authority.create(folder, "ca"));
  }

  TlsMember(Path folder, Kind kind, Authority authority) {
    this.authority = authority;
    root = authority.issue("root");
    etcd =
        RealEtcd.start(
            kind.programs(),
            new ClusterPlan(
                "tls", List.of(ClusterPlan.of(1).members().getFirst().withTlsClients())),
            folder.resolve("m"),
            "--client-cert-auth",
            "--bcrypt-cost=4",
            "--trusted-ca-file=" + authority.certificateFile(),
            "--cert-file=" + root.certificateFile(),
            "--key-file=" + root.keyFile());
  }

  /// {@return these words, and the flags with which `root` calls}
  String[] asRoot(String words) {
    return Stream.concat(
            Stream.of(words.split(" ")),
            Stream.of(
                "--cacert=" + authority.certificateFile(),
                "--cert=" + root.certificateFile(),
                "--key=" + root.keyFile()))
        .toArray(String[]::new);
  }

  /// {@return the files with which `root` calls}
  TlsFiles files() {
    return new TlsFiles(
        Optional.of(authority.certificateFile()),
        Optional.of(new TlsFiles.Identity(root.certificateFile(), root.keyFile())));
  }

  void etcdctl(String words) {
    etcd.etcdctl(asRoot(words)).requireSuccess();
  }

  @Override
  public void close() {
    etcd.close();
  }
}
