package io.fireweed.recovery.build;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.AdviceSink;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.text.Printable;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.KubeletService;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.kubeadm.Manifests;
import io.fireweed.recovery.kubeadm.Readdressing;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.settings.NewAddress;
import io.fireweed.recovery.settings.PortCensus;
import io.fireweed.restore.files.FileRestore;
import io.fireweed.restore.files.MachineFiles;
import io.fireweed.restore.files.SavedConfiguration;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Restores the files that a kubeadm machine has lost, before its recovery begins.
///
/// The machine's address decides which member it is. At a new address its host name decides, if it
/// is to join a cluster that runs.
///
/// The static pod manifests are written beside the folder that the kubelet watches, so that no pod
/// starts yet. The manifest of etcd is written last, so that an interrupted call leaves the machine
/// recognizably incomplete.
///
/// @param configuration where `fireweed.yaml` belongs
/// @param kitKeys those of the operator's recovery kit, which the restored configuration gets
/// @param peerUrls the value of `--peer-urls`
/// @param say takes a line for the operator
public record NewMachine(
    Catalog catalog,
    NodeOptions.Verb verb,
    List<String> peerUrls,
    Optional<String> history,
    Path configuration,
    Optional<WritingKeys> kitKeys,
    AdviceSink say) {
  /// Matches the files of the certificate authorities and the service account key. All machines of
  /// a control plane share these files, so files from two control planes must not be mixed.
  private static final Pattern SHARED = Pattern.compile("(.*-)?ca\\.(crt|key)|sa\\.(key|pub)");

  /// How much of kubeadm's files a machine has.
  public enum State {
    WHOLE,
    /// The machine has the files for connecting to etcd, but lacks a file that a static pod or the
    /// kubelet needs.
    INCOMPLETE,
    BARE
  }

  public static State stateOf(Settings settings) throws IOException {
    if (settings.kubeadm().isEmpty()) {
      return State.WHOLE;
    }
    KubeadmFolder folder = new KubeadmFolder(settings.kubeadm().get());
    if (settings.member().isEmpty()) {
      return folder.find(Component.ETCD).isEmpty() ? State.BARE : State.WHOLE;
    }
    Optional<Path> authority = settings.clusters().getFirst().client().tls().authority();
    if (authority.isPresent() && Files.notExists(authority.get())) {
      return State.BARE;
    }
    if (!FileSet.of(settings.files()).lacks().isEmpty()) {
      return State.INCOMPLETE;
    }
    return Files.exists(new KubeletService(folder).configuration())
        ? State.WHOLE
        : State.INCOMPLETE;
  }

  /// Restores this machine's missing kubeadm files from the backups. Returns false if no machine
  /// has backed up such files.
  public boolean restoreFiles(Instant now) throws IOException {
    Plans plans = new Plans(catalog.repository(), catalog.clusters().getFirst());
    Optional<PlanDefinition> open = plans.findOpen(now).map(Plan::definition);
    ClusterGenerations generations = new ClusterGenerations(catalog);
    ClusterGeneration generation =
        generations.choose(
            new Moment.Latest(),
            history.isEmpty() && open.isPresent()
                ? open.get().findHistoryToName(generations)
                : history);
    Map<String, FileSet> byMember = new TreeMap<>();
    for (MachineFiles machine : MachineFiles.all(catalog, generation)) {
      FileSet set = machine.read(machine.newest());
      if (set.source().kubeadm().isPresent()) {
        set.source().member().ifPresent(name -> byMember.putIfAbsent(name, set));
      }
    }
    if (byMember.isEmpty()) {
      return false;
    }
    Peer own = identify(plans, open, byMember);
    FileSet set = byMember.get(own.name());
    if (set == null) {
      throw new NotFoundException(
          Code.FILES_NOT_SAVED,
          "this machine has the address of %s, but the backups have only the files of %s"
              .formatted(own.name(), String.join(", ", byMember.keySet())),
          "recover the others with --without "
              + own.name()
              + ", which loses the writes that only its disk held, and add this machine with kubeadm join");
    }
    write(
        own.name(),
        set,
        SavedConfiguration.withKeysOf(
            kitKeys, readdressed(set, own), text -> say.accept("note: " + text)));
    return true;
  }

  private Peer identify(Plans plans, Optional<PlanDefinition> open, Map<String, FileSet> byMember)
      throws IOException {
    Optional<PlanDefinition> planned = open;
    if (open.isEmpty() && !plans.all().isEmpty() && plans.all().getLast().hasReplaced()) {
      planned = Optional.of(plans.all().getLast().definition());
    }
    List<Peer> saved =
        byMember.entrySet().stream()
            .map(one -> new Peer(one.getKey(), 0, one.getValue().source().peerUrls(), List.of()))
            .toList();
    List<Peer> members = planned.map(PlanDefinition::members).orElse(List.of());
    List<List<Peer>> byPriority =
        open.isPresent() ? List.of(members, saved) : List.of(saved, members);
    for (List<Peer> peers : byPriority) {
      List<Peer> here =
          peers.stream()
              .filter(peer ->
                  Address.all(peer.peerUrls()).stream().anyMatch(new SocketNetwork()::isLocal))
              .toList();
      if (here.size() == 1) {
        return here.getFirst();
      }
    }
    return findReplaced(plans)
        .orElseThrow(() ->
            new RefusedException(
                Code.WRONG_MACHINE,
                "cannot tell which member this machine is: it does not have the address of exactly one of "
                    + Stream.concat(saved.stream(), members.stream())
                        .map(peer -> peer.name() + "=" + String.join(",", peer.peerUrls()))
                        .distinct()
                        .collect(Collectors.joining(", ")),
                Advice.of("see what to run: ").run("fireweed doctor")));
  }

  /// {@return the member whose place this machine takes in a running cluster, at its new address}
  private Optional<Peer> findReplaced(Plans plans) throws IOException {
    Network network = new SocketNetwork();
    PortCensus census = PortCensus.take(catalog, plans, network);
    return census
        .findVacancy(PortCensus.hostName())
        .filter(_ -> verb == NodeOptions.Verb.JOIN && census.mayHaveQuorum())
        .flatMap(old ->
            (peerUrls.isEmpty()
                    ? NewAddress.guess(old, network).map(NewAddress::peerUrls)
                    : Optional.of(peerUrls))
                .map(urls -> new Peer(old.name(), 0, urls, List.of())));
  }

  private List<SavedFile> readdressed(FileSet set, Peer own) {
    List<Address> old = Address.all(set.source().peerUrls());
    List<Address> fresh = Address.all(own.peerUrls());
    if (old.isEmpty() || old.stream().anyMatch(fresh::contains)) {
      return set.files();
    }
    Readdressing change = new Readdressing(old.getFirst().host(), fresh.getFirst().host());
    return set.files().stream().map(file -> change.apply(file, set.source())).toList();
  }

  private void write(String member, FileSet set, List<SavedFile> files) throws IOException {
    KubeadmFolder folder = new KubeadmFolder(set.source().kubeadm().orElseThrow());
    Path last = folder.manifests().resolve(Component.ETCD.fileName());
    Path settings = configuration.toAbsolutePath().normalize();
    FileRestore restore = new FileRestore(Path.of("/"), set);
    List<FileRestore.Item> items =
        restore.survey(
            files.stream()
                .map(file ->
                    set.source().configuration().equals(Optional.of(file.path()))
                        ? file.at(settings)
                        : file)
                .sorted(
                    Comparator.comparing((SavedFile file) -> file.path().equals(last))
                        .thenComparing(file -> file.path().equals(settings)))
                .toList());
    FileRestore.requireNoneDifferent(
        items.stream()
            .filter(item ->
                item.target().startsWith(folder.path())
                    && SHARED.matcher(String.valueOf(item.target().getFileName())).matches())
            .toList(),
        "it is of another control plane than the backups; if kubeadm has just made that, move "
            + folder.path()
            + " away, and run the command again");
    boolean lacksSettings = !SettingsFile.isFilledIn(settings);
    List<FileRestore.Item> missing =
        items.stream()
            .filter(item ->
                item.state() == FileRestore.State.MISSING
                    || (lacksSettings && item.target().equals(settings)))
            .toList();
    if (missing.isEmpty()) {
      return;
    }
    say.accept("this machine lacks files; it gets those of " + member);
    set.lacks()
        .forEach(lack ->
            say.accept(
                Advice.of(
                        "warning: "
                            + Code.FILES_NOT_SAVED.tag(
                                set.stillLacking().contains(lack)
                                    ? "no backup has this, so copy it from another machine if it is needed: "
                                    : "this comes from an earlier backup than the last: "))
                    .and(StoredAdvice.read(lack.text()))));
    holdBlankMember(folder);
    for (FileRestore.Item item : missing) {
      Optional<Path> _ = restore.write(item);
    }
    restore.notes().forEach(note -> say.accept("note: " + Printable.text(Bytes.ofUtf8(note))));
    items.stream()
        .filter(item -> item.state() == FileRestore.State.DIFFERENT && !missing.contains(item))
        .forEach(item ->
            say.accept("note: " + item.target() + " differs from the saved file, and is kept"));
    new Units(folder).reload();
    say.accept(
        "wrote "
            + missing.stream()
                .filter(item -> item.file().type() != SavedFile.Type.DIRECTORY)
                .count()
            + " files");
    warnOfHostName(member, set);
  }

  /// Takes etcd's manifest away from the kubelet if the data directory has no WAL. Otherwise etcd
  /// could start as soon as its certificates are restored, and create an empty cluster.
  private static void holdBlankMember(KubeadmFolder folder) throws IOException {
    Optional<Path> dataDir =
        folder.find(Component.ETCD).flatMap(etcd -> folder.findPath(etcd, "data-dir"));
    if (dataDir.isPresent() && Files.notExists(MemberDir.of(dataDir.get()).walDir())) {
      List<Path> _ = new Manifests(folder).takeOut(Component.ETCD);
    }
  }

  /// Warns if the host name differs from the member's name. kubeadm names the member after the
  /// node, and the kubelet's certificate is valid only for that name.
  private void warnOfHostName(String member, FileSet set) throws IOException {
    String host = PortCensus.hostName();
    if (!host.equalsIgnoreCase(member)
        && set.files().stream().noneMatch(NewMachine::overridesHostName)) {
      say.accept(
          "warning: "
              + Code.WRONG_SETTING.tag("this machine is called ")
              + host
              + ", so its kubelet cannot register as the node "
              + member
              + "; run: hostnamectl set-hostname "
              + ShellWord.of(member));
    }
  }

  private static boolean overridesHostName(SavedFile file) {
    return file.path().toString().contains("kubelet")
        && file.content().toUtf8().contains("--hostname-override");
  }
}
