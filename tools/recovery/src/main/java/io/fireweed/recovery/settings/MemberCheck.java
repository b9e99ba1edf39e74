package io.fireweed.recovery.settings;

import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.control.CommandCheck;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.process.EtcdUser;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Compares one machine's settings with the running cluster.
public final class MemberCheck {
  private static final Advice CORRECT_NAME =
      Advice.of(
          "set member.name as etcd's --name; on a machine without a member, leave member: out");
  private final Machine machine;
  private final Network network;
  private final LeftOutMembers leftOut;
  private final Directories directories;
  private final List<RunningMember> running = RunningMember.all();
  private final DirectoryCheck check;
  private final List<Finding> flaws = new ArrayList<>();

  /// @param lastSeen the member that runs on this machine, if one was found
  /// @param user the user as whom that member runs
  /// @param isLeftBehind whether the data directory holds no member of the running cluster
  /// @param unverified this machine's member, if this user may not read its directory
  public record Result(
      List<Finding> flaws,
      Optional<LastSeenMember> lastSeen,
      Optional<EtcdUser> user,
      Optional<Peer> unverified,
      boolean isLeftBehind,
      Optional<Finding> unchecked) {}

  public MemberCheck(Machine machine, Network network, LeftOutMembers leftOut) {
    this.leftOut = leftOut;
    this.machine = machine;
    this.network = network;
    this.directories = new DiskDirectories(new LocalDisk(), machine.place());
    this.check = new DirectoryCheck(directories, () -> running);
  }

  public Result of(MemberListing seen, List<KnownEndpoint> endpoints) throws IOException {
    List<Peer> members = seen.members().stream().map(ClientProbe::peerOf).toList();
    if (!isOpen(machine.place().dataDir())) {
      return checkWithoutDirectory(seen, endpoints, members);
    }
    Optional<WalMetadata> identity = directories.findIdentity();
    Optional<Peer> held =
        members.stream()
            .filter(member ->
                identity.equals(Optional.of(new WalMetadata(member.id(), seen.clusterId()))))
            .findFirst();
    Optional<Peer> own = findOwn(members, held);
    Optional<MemberListing.Answer> answer = own.flatMap(member -> findAnswer(seen, member));
    Optional<RunningMember> process =
        own.isPresent() ? check.findProcess(own.get()) : Optional.empty();
    Optional<MemberDir> place = Optional.empty();
    // The member has answered, so testing its locks can no longer disturb its start.
    Optional<Finding> flaw =
        answer.isPresent() ? check.findFlaw(own.orElseThrow()) : Optional.empty();
    if (flaw.isPresent()) {
      // The answer is from the start of the run. The member may have stopped or restarted since.
      answer = answersAgain(answer.orElseThrow()) ? answer : Optional.empty();
      flaw = answer.isPresent() ? check.findFlaw(own.orElseThrow()) : Optional.empty();
    }
    if (answer.isPresent()) {
      flaw.ifPresent(flaws::add);
      place =
          flaw.isEmpty() && held.equals(own)
              ? Optional.of(machine.place())
              : process.map(RunningMember::place);
      if (flaw.isEmpty() && held.isEmpty()) {
        flaws.add(notOwn(own.orElseThrow(), identity));
      }
      findOtherRelease(machine, answer.get().version()).ifPresent(flaws::add);
      if (process.isPresent()) {
        Optional<Finding> wrongUrl =
            new PeerUrlCheck(network, machine.cluster().client(), seen)
                .findOfOwn(own.orElseThrow(), process.get().flags());
        if (wrongUrl.isPresent() && answersAgain(answer.get())) {
          flaws.add(wrongUrl.get());
        }
      }
    } else if (own.isPresent() && held.isEmpty()) {
      boolean isEmpty =
          identity.isEmpty() && process.isEmpty() && Files.notExists(machine.place().db());
      flaws.add(isEmpty ? emptyDirectory(own.get()) : notOwn(own.get(), identity));
    }
    flaws.addAll(new CommandCheck(machine, process).flaws());
    checkFounder(SettingsCheck.voters(seen));
    checkEndpoints(seen, endpoints);
    return new Result(
        List.copyOf(flaws),
        place.map(found ->
            new LastSeenMember(
                own.orElseThrow().name(),
                own.get().peerUrls(),
                network.isLocal(own.get())
                    ? LastSeenMember.Reach.DIRECT
                    : LastSeenMember.Reach.TRANSLATED,
                found)),
        place.flatMap(found -> EtcdUser.findRunning(found, running)),
        Optional.empty(),
        held.isEmpty(),
        Optional.empty());
  }

  private boolean answersAgain(MemberListing.Answer earlier) throws IOException {
    try (Network.Session session =
        network.connect(
            earlier.endpoint(), machine.cluster().client().withCallLimit(ClientProbe.LIMIT))) {
      return ClientProbe.tryCall(session::askStatus)
          .filter(member -> member.id() == earlier.member())
          .isPresent();
    }
  }

  private static Optional<MemberListing.Answer> findAnswer(MemberListing seen, Peer member) {
    return seen.answers().stream().filter(one -> one.member() == member.id()).findFirst();
  }

  /// {@return whether this user can read a directory, or can at least see that it does not exist}
  public static boolean isOpen(Path directory) {
    return Files.notExists(directory)
        || (Files.isReadable(directory) && Files.isExecutable(directory))
        || Files.isRegularFile(directory);
  }

  /// Runs the checks that do not read the data directory, because a backup may run as a user who
  /// cannot read it.
  private Result checkWithoutDirectory(
      MemberListing seen, List<KnownEndpoint> endpoints, List<Peer> members) throws IOException {
    Optional<Peer> here =
        members.stream().filter(member -> member.name().equals(machine.name())).findFirst();
    if (members.stream().anyMatch(network::isLocal)) {
      here = findOwn(members, Optional.empty());
      here.flatMap(own -> findAnswer(seen, own))
          .flatMap(answer -> findOtherRelease(machine, answer.version()))
          .ifPresent(flaws::add);
    }
    flaws.addAll(new CommandCheck(machine, Optional.empty()).flaws());
    checkFounder(SettingsCheck.voters(seen));
    checkEndpoints(seen, endpoints);
    return new Result(
        List.copyOf(flaws),
        Optional.empty(),
        Optional.empty(),
        here,
        false,
        Optional.of(
            new Finding(
                Code.CHECK_SKIPPED,
                "member.data-dir was not checked: this user may not read "
                    + machine.place().dataDir(),
                "run this as root, as a recovery does")));
  }

  /// {@return the member of this machine: by its address, else by its directory, else by its name}
  /// A member that was added and has never started has no name yet.
  private Optional<Peer> findOwn(List<Peer> members, Optional<Peer> held) throws IOException {
    List<Peer> here = members.stream().filter(network::isLocal).toList();
    Optional<Peer> named =
        members.stream().filter(member -> member.name().equals(machine.name())).findFirst();
    // If a member is behind NAT and its directory is mistyped, only its process shows that it runs
    // here.
    boolean runsHere =
        named.isPresent()
            && here.isEmpty()
            && held.isEmpty()
            && check.findProcess(named.get()).isPresent();
    Optional<Peer> own =
        here.size() == 1
            ? Optional.of(here.getFirst())
            : held.or(() -> named.filter(one -> runsHere || here.contains(one)))
                .or(() ->
                    here.stream().filter(one -> named.isEmpty() && one.isUnnamed()).findFirst());
    boolean isUnnamed = own.filter(Peer::isUnnamed).isPresent();
    boolean isLeftOut = own.isEmpty() && leftOut.names().contains(machine.name());
    if (!isUnnamed && !isLeftOut && (own.isEmpty() || !own.equals(named))) {
      flaws.add(
          new Finding(
              Code.WRONG_SETTING,
              "member.name is "
                  + machine.name()
                  + ", but "
                  + own.map(member ->
                          "this machine has the "
                              + (here.size() == 1 ? "address" : "directory")
                              + " of "
                              + member.name())
                      .orElse(
                          "this machine has neither the address nor the directory of such a member; the members are "
                              + String.join(", ", Peer.names(members))),
              own.isPresent() || named.isPresent()
                  ? CORRECT_NAME
                  : CORRECT_NAME
                      .and("; if it was removed from the cluster, and is to come back: ")
                      .run("fireweed node join")));
    }
    if (held.isPresent() && !held.equals(own)) {
      flaws.add(
          new Finding(
              Code.WRONG_SETTING,
              "member.data-dir is %s, which belongs to %s and not to %s"
                  .formatted(
                      machine.place().dataDir(), held.get().name(), own.orElseThrow().name()),
              Advice.of("set member.data-dir as etcd's --data-dir; if it is a copy, replace it: ")
                  .run("fireweed node join")));
    }
    return isUnnamed ? Optional.empty() : own;
  }

  private Finding emptyDirectory(Peer own) {
    return new Finding(
        Code.DATA_DIR_EMPTY,
        "%s does not answer, and member.data-dir is empty: %s holds no member's log"
            .formatted(own.name(), machine.place().walDir()),
        Advice.of(
                "mount its disk, or correct member.data-dir. If its data is lost, replace the member: ")
            .run("fireweed node join"));
  }

  private Finding notOwn(Peer own, Optional<WalMetadata> identity) {
    return new Finding(
        Code.WRONG_SETTING,
        "member.data-dir is not the directory of %s: %s holds %s"
            .formatted(
                own.name(),
                machine.place().walDir(),
                identity.map(found -> "the log of " + found).orElse("no member's log")),
        Advice.of(
                "set member.data-dir and member.wal-dir as etcd's --data-dir and --wal-dir; if its disk was lost, replace the member: ")
            .run("fireweed node join"));
  }

  /// @param version the etcd version of the member that runs on the machine
  static Optional<Finding> findOtherRelease(Machine machine, String version) {
    Optional<EtcdRelease> runs = EtcdRelease.find(version);
    return machine
        .member()
        .release()
        // With kubeadm, the release comes from the image's tag instead of a setting, and the tag
        // changes a moment before the member does.
        .filter(release ->
            runs.isPresent() && !release.equals(runs.get()) && machine.findKubeadm().isEmpty())
        .map(release ->
            new Finding(
                Code.WRONG_SETTING,
                "member.release is %s, but etcd %s runs here"
                    .formatted(release.label(), runs.orElseThrow().label()),
                "leave member.release out: a recovery then takes what the backups saw"));
  }

  private void checkFounder(List<Peer> voters) {
    machine
        .member()
        .founder()
        .filter(name -> !Peer.names(voters).contains(name))
        .ifPresent(name ->
            flaws.add(
                new Finding(
                    Code.WRONG_SETTING,
                    "member.founder is %s, but the members are %s"
                        .formatted(name, String.join(", ", Peer.names(voters))),
                    "correct it, or leave it out")));
  }

  /// The endpoints must match the members, because a recovery finds the new members through them,
  /// and waits for every address that belongs to no known member.
  private void checkEndpoints(MemberListing seen, List<KnownEndpoint> endpoints) {
    if (machine.isPod()) {
      // In a StatefulSet, the endpoints list pods before they join, and each pod raises its own
      // alarms.
      return;
    }
    List<String> reached = endpoints.stream().flatMap(one -> one.member().stream()).toList();
    List<Peer> unlisted =
        SettingsCheck.voters(seen).stream()
            .filter(voter -> !voter.clientUrls().isEmpty() && !reached.contains(voter.name()))
            .toList();
    if (!unlisted.isEmpty()) {
      flaws.add(UnlistedMembers.flaw(unlisted));
    }
    leftOut.findFlaw().ifPresent(flaws::add);
    List<String> idle =
        endpoints.stream()
            .filter(one -> one.member().isEmpty() && !leftOut.namesByUrl().containsKey(one.url()))
            .map(KnownEndpoint::url)
            .toList();
    if (!idle.isEmpty()) {
      flaws.add(
          new Finding(
              Code.WRONG_SETTING,
              "cluster.endpoints lists "
                  + String.join(", ", idle)
                  + ", where this cluster has no member, and which a recovery would wait for",
              Advice.of(
                      "remove what is no member any more, or put in the new address of a member that has moved. If it is to come back, run on its machine: ")
                  .runAnywhere("fireweed node join")));
    }
  }
}
