package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.settings.SettingsFile;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.files.FileRestore;
import io.fireweed.recovery.files.MachineFiles;
import io.fireweed.recovery.kubeadm.GuardUnit;
import io.fireweed.recovery.kubeadm.Readdressing;
import io.fireweed.recovery.plan.Address;
import io.fireweed.recovery.plan.Opening;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Gives a machine that has nothing the files of a kubeadm member, before its recovery begins.
///
/// It is the member whose address it has: by the last plan, or else as the files were saved. Its
/// manifests go beside the kubelet's folder, and that of etcd comes last: as long as it is missing,
/// the next call goes on.
///
/// @param configuration where `fireweed.yaml` belongs
/// @param say takes a line for the operator
public record NewMachine(
    Catalog catalog, Optional<String> history, Path configuration, Consumer<String> say) {
  /// {@return whether a configuration tells of kubeadm, and the machine lacks its files}
  public static boolean isBare(Settings settings) throws IOException {
    if (settings.kubeadm().isEmpty()) {
      return false;
    }
    return settings.member().isEmpty()
        ? new KubeadmFolder(settings.kubeadm().get()).find(Component.ETCD).isEmpty()
        : settings
            .clusters()
            .getFirst()
            .client()
            .tls()
            .authority()
            .filter(Files::notExists)
            .isPresent();
  }

  /// {@return false if no machine has saved the files of kubeadm}
  public boolean furnish() throws IOException {
    return furnish(new SocketNetwork()::isLocal);
  }

  boolean furnish(Predicate<Address> isLocal) throws IOException {
    Plans plans = new Plans(catalog.repository(), catalog.clusters().getFirst());
    Optional<Opening> open = plans.findOpen(Instant.now()).map(Plan::opening);
    Line line =
        new Lines(catalog)
            .choose(new Moment.Latest(), history.or(() -> open.map(Opening::history)));
    Map<String, FileSet> byMember = new TreeMap<>();
    for (MachineFiles machine : MachineFiles.all(catalog, line)) {
      FileSet set = machine.read(machine.newest());
      if (set.source().kubeadm().isPresent()) {
        set.source().member().ifPresent(name -> byMember.putIfAbsent(name, set));
      }
    }
    if (byMember.isEmpty()) {
      return false;
    }
    Peer own = identify(plans, open, byMember, isLocal);
    FileSet set = byMember.get(own.name());
    if (set == null) {
      throw new NotFoundException(
          "expected the files of "
              + own.name()
              + ", whose address this machine has, found only those of "
              + byMember.keySet(),
          "recover the others with --without "
              + own.name()
              + ", and add this machine with kubeadm join");
    }
    say.accept("this machine has no control plane; it gets the files of " + own.name());
    set.lacks()
        .forEach(lack -> say.accept("warning: at their last backup one was not saved: " + lack));
    write(set, readdressed(set, own));
    return true;
  }

  private Peer identify(
      Plans plans,
      Optional<Opening> open,
      Map<String, FileSet> byMember,
      Predicate<Address> isLocal)
      throws IOException {
    Optional<Opening> planned = open;
    if (open.isEmpty() && !plans.all().isEmpty() && plans.all().getLast().hasReplaced()) {
      planned = Optional.of(plans.all().getLast().opening());
    }
    List<Peer> saved =
        byMember.entrySet().stream()
            .map(one -> new Peer(one.getKey(), 0, one.getValue().source().peerUrls(), List.of()))
            .toList();
    List<Peer> members = planned.map(Opening::members).orElse(List.of());
    for (List<Peer> peers : open.isPresent() ? List.of(members, saved) : List.of(saved, members)) {
      List<Peer> here =
          peers.stream()
              .filter(peer -> Address.all(peer.peerUrls()).stream().anyMatch(isLocal))
              .toList();
      if (here.size() == 1) {
        return here.getFirst();
      }
    }
    throw new RefusedException(
        "expected this machine at the address of one member, found it at none or several of "
            + Stream.concat(saved.stream(), members.stream())
                .map(peer -> peer.name() + "=" + String.join(",", peer.peerUrls()))
                .distinct()
                .toList(),
        "give it that address. Or name the new addresses, once: fireweed recover REPO --members MEMBERS --lost "
            + String.join(",", byMember.keySet())
            + "; then run this command again");
  }

  private List<SavedFile> readdressed(FileSet set, Peer own) {
    List<Address> old = Address.all(set.source().peerUrls());
    List<Address> fresh = Address.all(own.peerUrls());
    if (old.isEmpty() || old.stream().anyMatch(fresh::contains)) {
      return set.files();
    }
    Readdressing change = new Readdressing(old.getFirst().host(), fresh.getFirst().host());
    say.accept(
        "its manifests and kubeconfigs get the address "
            + change.newHost()
            + " in place of "
            + change.oldHost());
    return set.files().stream().map(file -> change.apply(file, set.source())).toList();
  }

  private void write(FileSet set, List<SavedFile> files) throws IOException {
    KubeadmFolder folder = new KubeadmFolder(set.source().kubeadm().orElseThrow());
    Path last = folder.manifests().resolve(Component.ETCD.fileName());
    Path settings = configuration.toAbsolutePath().normalize();
    FileRestore restore = new FileRestore(Path.of("/"), set.source());
    List<FileRestore.Item> items =
        restore.survey(
            files.stream()
                .map(
                    file ->
                        set.source().configuration().equals(Optional.of(file.path()))
                            ? file.at(settings)
                            : file)
                .sorted(
                    Comparator.comparing((SavedFile file) -> file.path().equals(last))
                        .thenComparing(file -> file.path().equals(settings)))
                .toList());
    // Keys of two control planes do not mix. A manifest that is here may well be newer.
    FileRestore.requireNoneDifferent(
        items.stream()
            .filter(
                item ->
                    item.target().startsWith(folder.path())
                        && !item.file().path().startsWith(folder.manifests()))
            .toList(),
        "move " + folder.path() + " away, and run the command again");
    int count = 0;
    for (FileRestore.Item item : items) {
      if (item.state() == FileRestore.State.MISSING
          || (item.target().equals(settings) && !SettingsFile.isFilledIn(settings))) {
        Optional<Path> _ = restore.write(item);
        count += item.file().type() == SavedFile.Type.DIRECTORY ? 0 : 1;
      } else if (item.state() == FileRestore.State.DIFFERENT) {
        say.accept("note: " + item.target() + " is another than the saved one, and stays");
      }
    }
    new GuardUnit(folder).reload();
    say.accept("wrote " + count + " files; the manifests wait in " + folder.stopped());
  }
}
