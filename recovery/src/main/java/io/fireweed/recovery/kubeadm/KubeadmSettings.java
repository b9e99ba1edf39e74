package io.fireweed.recovery.kubeadm;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.settings.ControlPlane;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.settings.SettingsFile;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads a configuration, and with `kubeadm:` the manifests too, so that these stay the source.
public final class KubeadmSettings {
  private KubeadmSettings() {}

  /// {@return what a configuration says} Where etcd's manifest cannot be read it has no member, and
  /// is still good for reading the repository.
  public static Settings read(Path file, Map<String, String> environment) throws IOException {
    return SettingsFile.read(
        file,
        environment,
        folder -> {
          try {
            return Optional.of(describe(new KubeadmFolder(folder)));
          } catch (Fault | IOException unread) {
            return Optional.empty();
          }
        });
  }

  /// {@return the settings, unless they lack a member that manifests should have told}
  public static Settings requireManifest(Settings settings) throws IOException {
    if (settings.kubeadm().isPresent() && settings.member().isEmpty()) {
      ControlPlane _ = describe(new KubeadmFolder(settings.kubeadm().get()));
      throw new UnavailableException(
          settings.kubeadm().get() + ": expected to stay as it is, found that it has just changed",
          "run the command again");
    }
    return settings;
  }

  /// {@return the files whose change may change the settings}
  public static List<Path> sources(Settings settings) {
    return settings.kubeadm().isEmpty()
        ? List.of()
        : Stream.concat(
                Stream.of(Component.values())
                    .map(
                        pod ->
                            new KubeadmFolder(settings.kubeadm().get())
                                .manifests()
                                .resolve(pod.fileName())),
                settings.clusters().stream()
                    .map(cluster -> cluster.client().tls())
                    .flatMap(
                        tls ->
                            Stream.concat(
                                tls.authority().stream(),
                                tls.identity().stream()
                                    .flatMap(own -> Stream.of(own.certificate(), own.key())))))
            .toList();
  }

  /// @throws Fault if etcd's manifest is not there, or is not of kubeadm
  public static ControlPlane describe(KubeadmFolder folder) throws IOException {
    StaticPod etcd = folder.require(Component.ETCD);
    Settings.Member member =
        new Settings.Member(
            etcd.requireFlag("name"),
            requirePath(folder, etcd, "data-dir"),
            etcd.findFlag("wal-dir").map(_ -> requirePath(folder, etcd, "wal-dir")),
            Optional.empty(),
            Optional.empty(),
            EtcdRelease.find(etcd.imageTag().replaceFirst("^v", "").replaceFirst("[-+_].*", "")),
            Optional.empty(),
            Optional.empty(),
            Optional.of(folder.path()));
    return new ControlPlane(client(folder, etcd), member, files(folder, etcd));
  }

  private static Path requirePath(KubeadmFolder folder, StaticPod pod, String flag) {
    String inside = pod.requireFlag(flag);
    return folder
        .findPath(pod, flag)
        .orElseThrow(
            () ->
                new RefusedException(
                    pod.file()
                        + ": --"
                        + flag
                        + " expected on a volume with a hostPath, found "
                        + Bytes.ofUtf8(inside),
                    "add that volume to the manifest"));
  }

  public static List<String> peerUrls(StaticPod etcd) {
    return List.of(etcd.requireFlag("initial-advertise-peer-urls").split(","));
  }

  private static ClientOptions client(KubeadmFolder folder, StaticPod etcd) throws IOException {
    String urls = etcd.requireFlag("advertise-client-urls");
    ClientOptions client;
    try {
      client = ClientOptions.of(urls.split(","));
    } catch (IllegalArgumentException odd) {
      throw new RefusedException(
          etcd.file() + ": --advertise-client-urls expected URLs, found " + Bytes.ofUtf8(urls),
          "write the address itself there");
    }
    if (client.endpoints().stream().noneMatch(endpoint -> endpoint.transport().isEncrypted())) {
      return client;
    }
    Path authority = requirePath(folder, etcd, "trusted-ca-file");
    Path check = authority.resolveSibling("healthcheck-client.crt");
    // Where certificates come from elsewhere that one may be absent. A member's is good for clients
    // too.
    return client.withTls(
        Files.exists(check)
            ? TlsFiles.trusting(authority)
                .withIdentity(check, check.resolveSibling("healthcheck-client.key"))
            : TlsFiles.trusting(authority)
                .withIdentity(
                    requirePath(folder, etcd, "peer-cert-file"),
                    requirePath(folder, etcd, "peer-key-file")));
  }

  private static FileSelection files(KubeadmFolder folder, StaticPod etcd) {
    List<Path> needed = new ArrayList<>();
    List<Path> optional = new ArrayList<>(folder.otherFiles());
    List<String> doubts = new ArrayList<>();
    for (Component component : Component.values()) {
      try {
        StaticPod pod = folder.require(component);
        needed.addAll(folder.neededBy(pod));
        optional.addAll(folder.settingsOf(pod));
      } catch (NotFoundException absent) {
        needed.add(folder.manifests().resolve(component.fileName()));
      } catch (Fault | IOException unread) {
        doubts.add(String.valueOf(unread.getMessage()));
      }
    }
    optional.addAll(new Units(folder).guardFiles());
    return new FileSelection(
        needed.stream().distinct().toList(),
        optional.stream().distinct().toList(),
        doubts,
        new FileSource(
            Optional.of(etcd.requireFlag("name")),
            peerUrls(etcd),
            Optional.empty(),
            Optional.of(folder.path()),
            Optional.of(new FileSource.Manifests(folder.manifests(), folder.stopped()))));
  }
}
