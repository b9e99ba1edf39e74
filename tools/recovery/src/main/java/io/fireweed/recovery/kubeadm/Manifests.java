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

/// Stops and starts static pods, by moving their manifests from the kubelet's folder to the folder
/// of stopped manifests and back.
///
/// The two folders may be on different disks. So a manifest is written durably to its new folder
/// before it is deleted from its old folder. A command that is killed in between leaves two copies,
/// and never loses the manifest.
public record Manifests(KubeadmFolder folder) {
  private static final Disk DISK = LocalDisk.allowingShares();

  /// The file in the folder of stopped manifests that lists the manifests which the guard has moved
  /// there. The guard may move only these back.
  private static final String HELD = ".held-by-guard";

  /// Moves a pod's manifest out of the kubelet's folder, together with any copies under other
  /// names. Returns the former paths of the moved files.
  public List<Path> takeOut(Component component) throws IOException {
    List<Path> files = new ArrayList<>(folder.copiesOf(component, folder.manifests()));
    Stream.of(folder.manifests().resolve(component.fileName()))
        .filter(Files::exists)
        .forEach(files::add);
    for (Path file : files) {
      DISK.createDirectories(folder.stopped());
      Path aside = folder.stopped().resolve(String.valueOf(file.getFileName()));
      Bytes content = Bytes.of(Files.readAllBytes(file));
      renameIfDifferent(aside, content);
      write(aside, content, file);
      DISK.delete(file);
      DISK.forceDirectory(folder.manifests());
    }
    return files;
  }

  /// Moves a stopped manifest back into the kubelet's folder. If that folder already has a manifest
  /// of this name, that manifest is not overwritten.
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
    renameIfDifferent(aside, Bytes.of(Files.readAllBytes(file)));
    DISK.delete(aside);
    DISK.forceDirectory(folder.stopped());
  }

  public boolean isOut(Component component) {
    return Files.exists(folder.stopped().resolve(component.fileName()));
  }

  /// {@return the file names of the stopped manifests that are not part of the control plane, such
  /// as a load balancer's}
  public List<String> othersOut() throws IOException {
    List<Path> others = new ArrayList<>(KubeadmFolder.entries(folder.stopped()));
    for (Component component : Component.values()) {
      others.remove(folder.stopped().resolve(component.fileName()));
      others.removeAll(folder.copiesOf(component, folder.stopped()));
    }
    return others.stream().map(file -> String.valueOf(file.getFileName())).toList();
  }

  /// Edits a manifest in its current folder. Returns whether the text has changed.
  public boolean edit(StaticPod pod, UnaryOperator<StaticPod> change) throws IOException {
    String text = change.apply(pod).text();
    if (!text.equals(pod.text())) {
      write(pod.file(), Bytes.ofUtf8(text), pod.file());
    }
    return !text.equals(pod.text());
  }

  /// Stops all pods of the control plane for the guard, and records their manifests so that
  /// [#release] can move them back.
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

  /// Moves back the manifests that [#hold] has moved. Returns whether there were any.
  public boolean release() throws IOException {
    List<String> names = held();
    for (String name : names) {
      putIn(name);
    }
    forgetHold();
    return !names.isEmpty();
  }

  /// Deletes the list that [#hold] has written, so that the guard no longer moves those manifests
  /// back. A command calls this when it stops or starts the pods itself.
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

  private void renameIfDifferent(Path aside, Bytes content) throws IOException {
    for (int round = 1;
        Files.exists(aside) && !Bytes.of(Files.readAllBytes(aside)).equals(content);
        round++) {
      Path kept = aside.resolveSibling("." + aside.getFileName() + ".before-" + round);
      if (!Files.exists(kept)) {
        DISK.rename(aside, kept);
      }
    }
  }

  /// The temporary file's name begins with a dot, because the kubelet would run any other file in
  /// its folder as a pod.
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
