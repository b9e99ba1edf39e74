package io.fireweed.recovery.settings;

import io.fireweed.archive.catalog.Acceptances;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.backup.connect.StoppedMember;
import io.fireweed.backup.job.MachineCheck;
import io.fireweed.client.AdvertisedUrls;
import io.fireweed.client.Endpoint;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.directory.LinkTargets;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plans;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares every setting under `member:` with the running cluster and member. It changes neither,
/// and is cheap enough for every backup run.
public final class SettingsCheck implements MachineCheck {

  /// The note of a head with the id of each member at the last of these checks.
  private static final String CHECKED = "checked-member";

  private final Settings.Cluster cluster;
  private final Optional<Machine> machine;
  private final Repository repository;
  private final LeftOutMembers.Source plans;
  private final Network network = new SocketNetwork();

  /// @param machine nothing if this machine has no member
  public SettingsCheck(
      Settings.Cluster cluster,
      Optional<Machine> machine,
      Repository repository,
      LeftOutMembers.Source plans) {
    this.plans = plans;
    this.cluster = cluster;
    this.machine = machine;
    this.repository = repository;
  }

  /// {@return the check for a configuration that has no cluster of its own} The member's settings
  /// are compared only with the cluster that it turns out to belong to.
  public SettingsCheck amongSeveral(MemberListing seen) throws IOException {
    boolean isOwn =
        machine.isPresent()
            && new DiskDirectories(new LocalDisk(), machine.get().place())
                .findIdentity()
                .map(found -> found.clusterId() == seen.clusterId())
                .orElseGet(() ->
                    seen.members().stream()
                        .map(ClientProbe::peerOf)
                        .anyMatch(member ->
                            member.name().equals(machine.get().name()) && network.isLocal(member)));
    return isOwn ? this : new SettingsCheck(cluster, Optional.empty(), repository, plans);
  }

  @Override
  public Head inspect(Head before, MemberListing seen) throws IOException {
    return inspect(before, seen, List.of());
  }

  /// @param known flaws that other checks have found, and that become alarms in the same way
  public Head inspect(Head before, MemberListing seen, List<Finding> known) throws IOException {
    Head head =
        KnownEndpoint.recordIn(
                RemovedAddresses.note(before, seen, machine.map(Machine::place)),
                endpoints(KnownEndpoint.all(before), seen))
            .withNotes(Head.VOTER, Peer.names(voters(seen)));
    List<Finding> flaws = new ArrayList<>(known);
    List<Finding> unshared = new ArrayList<>();
    if (machine.isPresent()) {
      List<KnownEndpoint> awaited =
          RemovedAddresses.of(List.of(head)).leaveOut(KnownEndpoint.all(head));
      head = ForcedOutMembers.recordIn(head, before, seen, machine.get().place());
      head = MissingMembers.recordIn(head, seen, repository, cluster.name(), flaws::add);
      LeftOutMembers leftOut =
          LeftOutMembers.among(awaited, seen, Optional.of(before), plans, network)
              .expecting(MissingMembers.expectedIn(head), machine.get(), awaited, seen);
      head = leftOut.recordIn(head);
      MemberCheck.Result result =
          new MemberCheck(machine.get(), network, leftOut).of(seen, awaited);
      flaws.addAll(result.flaws());
      if (result.lastSeen().isPresent()) {
        LastSeenMember found = result.lastSeen().get();
        head =
            LinkTargets.recordIn(Mounts.into(found.recordIn(head), found.place()), found.place());
        if (result.user().isPresent()) {
          head = result.user().get().recordIn(head);
        }
      } else if (result.unverified().isPresent()) {
        head = LastSeenMember.noteMember(head, result.unverified().get());
      }
      if (voters(seen).size() > 1 && SharedStoreCheck.isOnOwnDisk(repository)) {
        unshared.add(SharedStoreCheck.flaw(repository));
      }
      if (result.isLeftBehind()) {
        // This machine may have missed a recovery, and its guard must then refuse the old
        // directory.
        new Guard(machine.get())
            .remember(
                SavedPlans.readFully(new Plans(repository, cluster.name())), before.reached());
      }
    }
    return SettingAlarms.raise(head, seen, flaws)
        .withNotes(
            CHECKED,
            seen.members().stream().map(one -> Long.toHexString(one.getID())).sorted().toList())
        .withNotes("founder", machine.flatMap(own -> own.member().founder()).stream().toList())
        .withAlarms(Alarm.Kind.UNSHARED, unshared.stream().map(Finding::message).toList());
  }

  /// The db is read without locking it, because a lock could make a starting member fail.
  @Override
  public Optional<StoppedMember> findStopped(MemberListing seen) throws IOException {
    if (machine.isEmpty() || !MemberCheck.isOpen(machine.get().place().dataDir())) {
      return Optional.empty();
    }
    MemberDir place = machine.get().place();
    Disk disk = new LocalDisk();
    Optional<Long> id =
        new DiskDirectories(disk, place)
            .findIdentity()
            .filter(own -> own.clusterId() == seen.clusterId())
            .map(WalMetadata::nodeId)
            .filter(own -> seen.answers().stream().noneMatch(answer -> answer.member() == own));
    if (id.isEmpty()
        || !disk.exists(place.db())
        || RunningMember.all().stream().anyMatch(process -> process.runsOn(place))) {
      return Optional.empty();
    }
    try (DbFile file = DbFile.open(disk, place.db());
        ReadTx tx = file.read()) {
      StoppedMember stopped = StoppedMember.of(id.get(), tx);
      return isGivenUp(stopped, new DiskDirectories(disk, place), seen)
          ? Optional.empty()
          : Optional.of(stopped);
    } catch (Fault unreadable) {
      // Either the db is damaged, which `doctor` reports, or its member has just started and
      // written to it.
      return Optional.empty();
    }
  }

  /// {@return whether a member was removed, and has only writes that the operator has given up}
  private boolean isGivenUp(StoppedMember stopped, Directories directories, MemberListing seen)
      throws IOException {
    if (seen.members().stream().anyMatch(member -> member.getID() == stopped.id())) {
      return false;
    }
    List<Instant> written = directories.logTimes();
    return new Acceptances(repository, cluster.name())
        .all().stream()
            .filter(one ->
                one.clusterId() == seen.clusterId()
                    && written.stream().allMatch(one.time()::isAfter))
            .flatMap(one -> one.givenUp().values().stream())
            .anyMatch(end -> stopped.revision() <= end.revision());
  }

  /// {@return the member ids at the last check} [Head#members] is listed later in a run, and may
  /// include a change that no check has seen. It is used only for heads of older releases.
  static Set<Long> checkedMembers(Head head) {
    return head.notes(CHECKED).isEmpty()
        ? head.members().listed().keySet()
        : head.notes(CHECKED).stream()
            .flatMap(id -> MemberId.findHex(id).stream())
            .map(MemberId::value)
            .collect(Collectors.toSet());
  }

  public static List<Peer> voters(MemberListing seen) {
    return seen.members().stream()
        .filter(member -> !member.getIsLearner())
        .map(ClientProbe::peerOf)
        .sorted(Comparator.comparing(Peer::name))
        .toList();
  }

  /// {@return the endpoints, each with the member that answers there} A silent endpoint keeps its
  /// earlier member as long as that member answers nowhere else.
  public List<KnownEndpoint> endpoints(List<KnownEndpoint> before, MemberListing seen) {
    List<Peer> members = seen.members().stream().map(ClientProbe::peerOf).toList();
    List<String> silent =
        Peer.names(
            members.stream()
                .filter(
                    one -> seen.answers().stream().noneMatch(answer -> answer.member() == one.id()))
                .toList());
    List<KnownEndpoint> known = new ArrayList<>();
    List<String> advertised =
        members.stream().flatMap(member -> urlsToLearn(member, seen)).toList();
    for (Endpoint endpoint : cluster.clientKnowing(advertised).endpoints()) {
      Optional<String> member =
          members.stream()
              .filter(one ->
                  seen.answers().stream()
                      .anyMatch(answer ->
                          answer.endpoint().equals(endpoint) && answer.member() == one.id()))
              .findFirst()
              .or(() ->
                  members.stream()
                      .filter(one ->
                          Address.find(endpoint)
                              .filter(address -> network.isAddressOf(address, one))
                              .isPresent())
                      .findFirst())
              .map(Peer::name)
              .or(() ->
                  before.stream()
                      .filter(one -> one.url().equals(endpoint.toString()))
                      .flatMap(one -> one.member().stream())
                      .filter(silent::contains)
                      .findFirst());
      known.add(new KnownEndpoint(endpoint.toString(), member));
    }
    return known;
  }

  /// A member that is configured at another address may run in a container. Its `localhost` is then
  /// not this machine's `localhost`, where another etcd may answer.
  private Stream<String> urlsToLearn(Peer member, MemberListing seen) {
    boolean isElsewhere =
        seen.answers().stream()
            .filter(answer -> answer.member() == member.id())
            .map(MemberListing.Answer::endpoint)
            .anyMatch(one -> !one.isLoopback() && cluster.client().endpoints().contains(one));
    return member.clientUrls().stream()
        .filter(url -> !isElsewhere || !AdvertisedUrls.isLoopback(url));
  }
}
