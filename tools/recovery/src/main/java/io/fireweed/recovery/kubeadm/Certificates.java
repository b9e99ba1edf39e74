package io.fireweed.recovery.kubeadm;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.net.tls.PemFiles;
import io.fireweed.restore.plan.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks that the certificates of a control plane are valid for a machine's new address.
public record Certificates(KubeadmFolder folder) {
  /// A certificate that a program presents to its callers, with its key.
  private record ServerCertificate(Path certificate, Path key) {}

  /// Refuses unless etcd's manifest and the server certificates name this member's new address.
  public void requireFor(String oldHost, String newHost) throws IOException {
    StaticPod etcd = folder.require(Component.ETCD);
    String host = Readdressing.bare(newHost);
    if (Address.all(KubeadmSettings.peerUrls(etcd)).stream()
        .noneMatch(own -> own.host().equals(newHost))) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          "this member is to move to %s, but %s still has %s"
              .formatted(host, etcd.file(), String.join(", ", KubeadmSettings.peerUrls(etcd))),
          "replace the old address in the manifests and kubeconfigs; then run the command again");
    }
    List<ServerCertificate> unfit = new ArrayList<>();
    Set<String> names = new TreeSet<>();
    for (ServerCertificate served : served()) {
      List<String> own = namesOf(served.certificate());
      if (own.stream().noneMatch(name -> isSame(name, host))) {
        unfit.add(served);
      }
      if (own.contains("kubernetes")) {
        own.stream().filter(name -> !isSame(name, Readdressing.bare(oldHost))).forEach(names::add);
      }
    }
    if (!unfit.isEmpty()) {
      throw new RefusedException(
          Code.CERTIFICATE_UNUSABLE,
          "these certificates do not name "
              + host
              + ", and must be issued again: "
              + unfit.stream()
                  .map(one -> one.certificate().toString())
                  .collect(Collectors.joining(", ")),
          "run these two commands, then this one again:\n  rm "
              + unfit.stream()
                  .flatMap(one -> Stream.of(one.certificate(), one.key()))
                  .map(ShellWord::of)
                  .collect(Collectors.joining(" "))
              + "\n  "
              + reissueCommand(host, names));
    }
  }

  /// Returns the command that issues the certificates again. It creates only the missing
  /// certificates, and signs them with the existing authorities.
  private String reissueCommand(String host, Set<String> names) throws IOException {
    Optional<StaticPod> server = folder.find(Component.API_SERVER);
    return "kubeadm init phase certs all --apiserver-advertise-address "
        + ShellWord.of(host)
        + server
            .map(StaticPod::imageTag)
            .filter(tag -> tag.matches("v\\d+\\.\\d+\\.\\d+"))
            .map(tag -> " --kubernetes-version " + tag)
            .orElse("")
        + server
            .flatMap(pod -> pod.findFlag("service-cluster-ip-range"))
            .map(range -> " --service-cidr " + ShellWord.of(range))
            .orElse("")
        + server
            .flatMap(pod -> pod.findVolume("k8s-certs"))
            .map(folder::resolve)
            .map(path -> " --cert-dir " + ShellWord.of(path))
            .orElse("")
        + (names.isEmpty()
            ? ""
            : " --apiserver-cert-extra-sans " + ShellWord.of(String.join(",", names)));
  }

  private List<ServerCertificate> served() throws IOException {
    List<ServerCertificate> served = new ArrayList<>();
    add(Component.ETCD, "cert-file", "key-file", served);
    add(Component.ETCD, "peer-cert-file", "peer-key-file", served);
    add(Component.API_SERVER, "tls-cert-file", "tls-private-key-file", served);
    return served;
  }

  private void add(
      Component component, String certificate, String key, List<ServerCertificate> served)
      throws IOException {
    folder
        .find(component)
        .flatMap(pod ->
            folder
                .findPath(pod, certificate)
                .flatMap(one ->
                    folder.findPath(pod, key).map(other -> new ServerCertificate(one, other))))
        .ifPresent(served::add);
  }

  private static X509Certificate read(Path file) throws IOException {
    try {
      return PemFiles.certificates(file).getFirst();
    } catch (GeneralSecurityException | NoSuchFileException unread) {
      throw new RefusedException(
          Code.CERTIFICATE_UNUSABLE,
          "the certificate "
              + file
              + (unread instanceof NoSuchFileException ? " is missing" : " is damaged"),
          "issue it again with kubeadm init phase certs, or put a good copy there");
    }
  }

  private static List<String> namesOf(Path file) throws IOException {
    try {
      return Stream.ofNullable(read(file).getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .map(name -> name.get(1))
          .flatMap(value -> value instanceof String text ? Stream.of(text) : Stream.empty())
          .toList();
    } catch (CertificateParsingException odd) {
      return List.of();
    }
  }

  private static boolean isSame(String name, String host) {
    try {
      return InetAddress.ofLiteral(name).equals(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException noAddress) {
      return name.equalsIgnoreCase(host);
    }
  }
}
