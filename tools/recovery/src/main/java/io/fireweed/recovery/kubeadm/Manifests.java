package io.fireweed.recovery.kubeadm;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Moves manifests out of the kubelet's folder, and back.
///
/// The two folders may be on different disks. So a manifest is durable in the one before it leaves
/// the other, and a command that is killed between leaves two copies, never none.
public record Manifests(KubeadmFolder folder) {
  private static final Disk DISK = LocalDisk.allowingShares();

  /// Among the stopped ones: the names of those that the guard has moved, and may move back.
  private static final String HELD = ".held-by-guard";

  /// Takes a pod from the kubelet, also its copies under other names. {@return what was moved}
  public List<Path> takeOut(Component component) throws IOException {
    List<Path> files = new ArrayList<>(folder.copiesOf(component, folder.manifests()));
    Stream.of(folder.manifests().resolve(component.fileName()))
        .filter(Files::exists)
        .forEach(files::add);
    for (Path file : files) {
      DISK.createDirectories(folder.stopped());
      Path aside = folder.stopped().resolve(String.valueOf(file.getFileName()));
      Bytes content = Bytes.of(Files.readAllBytes(file));
      keepIfOther(aside, content);
      write(aside, content, file);
      DISK.delete(file);
      DISK.forceDirectory(folder.manifests());
    }
    return files;
  }

  /// Gives a pod to the kubelet. One that it has already stays as it is.
  public void putIn(String fileName) throws IOException {
    Path aside = folder.stopped().resolve(fileName);
    Path file = folder.manifests().resolve(fileName);
    if (!Files.exists(aside)) {
      return;
    }
    if (!Files.exists(file)) {
      DISK.createDirectories(folder.manifests());
      write(file, Bytes.of(Files.readAllBytes(aside)), aside);
    }
    keepIfOther(aside, Bytes.of(Files.readAllBytes(file)));
    DISK.delete(aside);
    DISK.forceDirectory(folder.stopped());
  }

  public boolean isOut(Component component) {
    return Files.exists(folder.stopped().resolve(component.fileName()));
  }

  /// {@return the stopped pods that are none of kubeadm's, such as a load balancer}
  public List<String> othersOut() throws IOException {
    List<Path> others = new ArrayList<>(KubeadmFolder.entries(folder.stopped()));
    for (Component component : Component.values()) {
      others.remove(folder.stopped().resolve(component.fileName()));
      others.removeAll(folder.copiesOf(component, folder.stopped()));
    }
    return others.stream().map(file -> String.valueOf(file.getFileName())).toList();
  }

  /// Changes a manifest where it is. {@return whether that was needed}
  public boolean edit(StaticPod pod, UnaryOperator<StaticPod> change) throws IOException {
    String text = change.apply(pod).text();
    if (!text.equals(pod.text())) {
      write(pod.file(), Bytes.ofUtf8(text), pod.file());
    }
    return !text.equals(pod.text());
  }

  /// Takes all pods from the kubelet, so that [#release] can undo it.
  public void hold() throws IOException {
    List<String> names =
        Stream.of(Component.values())
            .map(Component::fileName)
            .filter(name -> Files.exists(folder.manifests().resolve(name)))
            .toList();
    if (!names.isEmpty()) {
      DISK.createDirectories(folder.stopped());
      write(
          folder.stopped().resolve(HELD),
          Bytes.ofUtf8(
              Stream.concat(held().stream(), names.stream())
                  .distinct()
                  .collect(Collectors.joining("\n"))),
          folder.manifests().resolve(names.getFirst()));
    }
    for (Component component : Component.values()) {
      List<Path> _ = takeOut(component);
    }
  }

  public boolean isHeld() throws IOException {
    return !held().isEmpty();
  }

  /// {@return whether any was held}
  public boolean release() throws IOException {
    List<String> names = held();
    for (String name : names) {
      putIn(name);
    }
    forgetHold();
    return !names.isEmpty();
  }

  /// From now on it is not for the guard to start them.
  public void forgetHold() throws IOException {
    if (Files.exists(folder.stopped().resolve(HELD))) {
      DISK.delete(folder.stopped().resolve(HELD));
      DISK.forceDirectory(folder.stopped());
    }
  }

  private List<String> held() throws IOException {
    Path list = folder.stopped().resolve(HELD);
    List<String> names =
        Files.exists(list)
            ? Bytes.of(Files.readAllBytes(list)).toUtf8().lines().toList()
            : List.of();
    return Stream.of(Component.values()).map(Component::fileName).filter(names::contains).toList();
  }

  private void keepIfOther(Path aside, Bytes content) throws IOException {
    for (int round = 1;
        Files.exists(aside) && !Bytes.of(Files.readAllBytes(aside)).equals(content);
        round++) {
      Path kept = aside.resolveSibling("." + aside.getFileName() + ".before-" + round);
      if (!Files.exists(kept)) {
        DISK.rename(aside, kept);
      }
    }
  }

  /// The kubelet would run a part under its usual name, so the part's begins with a dot.
  private static void write(Path target, Bytes content, Path like) throws IOException {
    Path part = target.resolveSibling("." + target.getFileName() + AtomicFile.PART);
    DISK.delete(part);
    try (DiskFile file = DISK.create(part)) {
      file.write(content.buffer(), 0);
      FileOwner.copyWithMode(like, part);
      file.force();
    }
    DISK.replace(part, target);
    DISK.forceDirectory(target.resolveSibling(""));
  }
}
