package io.fireweed.recovery.guard;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.OtherClusterNames;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps etcd from starting without data in a cluster that has backups. Under its old id, such a
/// member would vote for any candidate, or would found the cluster again, empty.
///
/// @param skipped receives a warning for each head in the work directory that cannot be read
public record EmptyStartCheck(Machine machine, Consumer<String> skipped) {
  private static final Advice JOIN_OR_RECOVER =
      Advice.of("If the data is lost and other members have a quorum: ")
          .run("fireweed node join")
          .and(". If they have none, on each machine: ")
          .runAnywhere("fireweed node recover");

  /// Gives no warnings. This is for commands that report unreadable heads in another check.
  public EmptyStartCheck(Machine machine) {
    this(machine, _ -> {});
  }

  private boolean isEmpty() throws IOException {
    Directories directories = new DiskDirectories(new LocalDisk(), machine.place());
    return directories.findWholeIdentity().isEmpty() && !directories.isInUse();
  }

  /// {@return the heads that this machine wrote under its `cluster.name`}
  List<Head> keptHeads() {
    return new WorkFiles.OnDisk(new LocalDisk(), machine, skipped)
        .keptHeads().stream()
            .filter(kept -> kept.isOf(machine.cluster().name(), machine.id()))
            .map(KeptHead::head)
            .toList();
  }

  /// Refuses `fireweed node start` on an empty directory if the cluster has any backup.
  ///
  /// @param isSaved whether the store has backups of the cluster
  public void requireNone(boolean isSaved, OtherRepository other) throws IOException {
    if (isEmpty() && (isSaved || !keptHeads().isEmpty() || other.revision() > 0)) {
      throw refusal("the cluster has backups", Advice.of("mount its disk. ").and(JOIN_OR_RECOVER));
    }
  }

  /// Refuses `fireweed node start` on an empty directory unless the repository shows that the
  /// cluster is new. An unreachable store may have backups, and `cluster.name` may be mistyped.
  ///
  /// @param catalog nothing if the store does not answer
  public void requireKnownToBeNew(Optional<Catalog> catalog, Waiter waiter) throws IOException {
    if (!isEmpty()) {
      return;
    }
    if (catalog.isEmpty() || !catalog.get().repository().store().exists(Repository.MARK)) {
      throw new Finding(
              Code.DATA_DIR_EMPTY,
              machine.place().dataDir()
                  + " has no data, and no repository can be read to confirm that the cluster is new",
              Advice.of("mount their disks, or check the store. For a new repository: ")
                  .run("fireweed init REPO")
                  .and(". To start empty all the same, and give up what any backups have: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
    Optional<String> former =
        new OtherClusterNames(() -> Catalog.readRecent(catalog.get().repository(), ""))
            .findFormer(machine, catalog.get(), waiter::warnSkipped);
    if (former.isPresent()) {
      throw new Finding(
              Code.DATA_DIR_EMPTY,
              "%s has no data, but the cluster is not new: %s was backed up at cluster.endpoints"
                  .formatted(machine.place().dataDir(), Bytes.ofUtf8(former.get())),
              Advice.of(
                      "correct cluster.name. To start a new cluster, and give up the data of that one: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  /// {@return why the guard refuses an empty directory} The guard must not keep etcd down because
  /// `member.data-dir` is mistyped or a member was added by hand. So it refuses only if a backup
  /// has seen this member in this very directory.
  ///
  /// @param stored reads the heads in the repositories; called only if the work directory has no
  ///   head of this member, or if nobody can log in
  public Optional<RefusedException> findObjection(Supplier<List<Head>> stored) throws IOException {
    if (!isEmpty()) {
      return Optional.empty();
    }
    Optional<Head> last = findLast(keptHeads()).or(() -> findLast(stored.get()));
    Optional<LastSeenMember> seen =
        last.flatMap(LastSeenMember::find).filter(one -> one.place().equals(machine.place()));
    if (seen.isEmpty() || mayBeNew(seen.get(), last.orElseThrow(), stored)) {
      return Optional.empty();
    }
    boolean wasAlone =
        last.orElseThrow().notes(Head.VOTER).equals(List.of(machine.name()))
            && machine.cluster().client().endpoints().size() == 1;
    return Optional.of(
        refusal(
            "the backups have seen the member there"
                + (wasAlone ? "" : ", and nobody at cluster.endpoints lists it as a new member"),
            Advice.of("mount its disk; if you have moved it, correct member.data-dir. ")
                .and(
                    wasAlone
                        ? Advice.of("If the data is lost: ").run("fireweed node recover")
                        : JOIN_OR_RECOVER)));
  }

  /// {@return the newest head that has seen a member of this name}
  private Optional<Head> findLast(List<Head> heads) {
    return heads.stream()
        .filter(head ->
            LastSeenMember.find(head)
                .filter(seen -> seen.name().equals(machine.name()))
                .isPresent())
        .max(Comparator.comparing(Head::reached));
  }

  /// After `etcdctl member add`, a member has no name until it has started.
  ///
  /// A cluster that grows from one member to two has no quorum until the new member starts, so
  /// nobody can log in. If that cluster also requires a login for its member list, the peer ports
  /// are asked. If they do not answer either, the guard must allow the start.
  private boolean mayBeNew(LastSeenMember seen, Head last, Supplier<List<Head>> stored) {
    ClientOptions options = KnownEndpoint.clientOf(machine.cluster(), last);
    try {
      return listingOf(options.withoutLogin(), seen) == Listing.NEW;
    } catch (RefusedException wantsLogin) {
      try {
        Listing listing = listingOf(options, seen);
        return (listing == Listing.UNKNOWN
                ? listingOfPeers(options, seen, last, stored.get())
                : listing)
            != Listing.NOT_NEW;
      } catch (Fault | IOException unasked) {
        return false;
      }
    } catch (Fault | IOException unasked) {
      return false;
    }
  }

  /// Whether the cluster lists this machine's member as added, but not yet started.
  private enum Listing {
    NEW,
    NOT_NEW,
    /// No member has answered with its member list.
    UNKNOWN
  }

  private static Listing listingOf(ClientOptions options, LastSeenMember seen) throws IOException {
    Network network = new SocketNetwork();
    try (ClientProbe probe =
        new ClientProbe(network, options, List.of(), ClientProbe.Wait.BRIEFLY)) {
      return listingAmong(
          probe.responders().stream()
              .flatMap(responder -> responder.members().stream())
              .map(member -> new Listed(ClientProbe.peerOf(member), member.getName()))
              .toList(),
          seen,
          network);
    }
  }

  /// Asks where the other machines' backups have seen their members. Another cluster may have such
  /// an address by now.
  private static Listing listingOfPeers(
      ClientOptions options, LastSeenMember seen, Head last, List<Head> heads) throws IOException {
    Network network = new SocketNetwork();
    List<String> urls =
        heads.stream()
            .flatMap(head -> LastSeenMember.find(head).stream())
            .flatMap(other -> other.peerUrls().stream())
            .toList();
    return listingAmong(
        network.askPeerPorts(urls, options, _ -> {}).stream()
            .filter(answer -> answer.cluster().id().value() == last.clusterId())
            .flatMap(answer -> answer.cluster().members().stream())
            .map(row -> new Listed(Peer.of(row), row.name()))
            .toList(),
        seen,
        network);
  }

  /// @param name empty until the member has started
  private record Listed(Peer peer, String name) {}

  private static Listing listingAmong(List<Listed> members, LastSeenMember seen, Network network) {
    if (members.isEmpty()) {
      return Listing.UNKNOWN;
    }
    List<String> ownUrls = seen.peerUrls().stream().sorted().toList();
    return members.stream()
            .filter(member -> member.name().isEmpty())
            .map(Listed::peer)
            .anyMatch(peer -> peer.peerUrls().equals(ownUrls) || network.isLocal(peer))
        ? Listing.NEW
        : Listing.NOT_NEW;
  }

  private RefusedException refusal(String evidence, Advice hint) {
    return new Finding(
            Code.DATA_DIR_EMPTY,
            "%s must not start: %s has no data, but %s"
                .formatted(machine.name(), machine.place().dataDir(), evidence),
            hint.and(". For a new cluster, change cluster.name"))
        .refusal();
  }
}
