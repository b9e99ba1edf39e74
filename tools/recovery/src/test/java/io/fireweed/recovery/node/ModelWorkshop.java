package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.AutoBump;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Users;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Candidate;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Trace;
import io.fireweed.restore.plan.Traits;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/// Salvage and restore, on holdings. The model has no spool, locks, users, damaged files or
/// Kubernetes, and does not compare two directories with each other.
record ModelWorkshop(CommandContext context, ModelMachine machine) implements DbOperations {
  private ModelBackups backups() {
    return machine.world.backups;
  }

  @Override
  public void requireRoom(long dbBytes) {}

  @Override
  public Optional<Misfit> findMisfit(MemberDir place) throws IOException {
    if (machine.logFailure.isPresent()) {
      throw machine.logFailure.get();
    }
    return Optional.empty();
  }

  @Override
  public Report report(Plan plan, Optional<MemberDir> place, Optional<String> stopped)
      throws IOException {
    Optional<ModelMachine.Folder> folder = place.map(at -> machine.folders.get(at.dataDir()));
    Holding disk = folder.map(found -> found.holding).orElse(Holding.BLANK);
    long cluster = folder.map(found -> found.identity.clusterId()).orElse(0L);
    Holding saved = backups().saved;
    boolean isKnown = plan.definition().oldClusters().contains(cluster);
    boolean continues = isKnown && disk.continues(saved);
    boolean isNewer =
        continues && disk.revision() == saved.revision() && disk.index() >= saved.index()
            || continues && disk.revision() > saved.revision();
    boolean isUnused =
        !disk.writes().isEmpty() && !continues && !(isKnown && saved.continues(disk));
    Candidate candidate = isNewer ? backups().candidate(disk) : backups().candidate();
    return new Report(
        stopped,
        "revision " + disk.revision(),
        context.directories().logEnd(),
        candidate,
        candidate,
        plan.definition().oldVoters().stream()
            .filter(voter -> continues && voter.id() == folder.orElseThrow().identity.nodeId())
            .map(Peer::name)
            .findFirst(),
        isUnused ? List.of("not used") : List.of(),
        EtcdRelease.V3_5,
        AutoBump.of(backups().catalog(), disk.revision(), context.now()).revision(),
        new Trace(
            cluster,
            isNewer ? disk.voters() : List.of(),
            continues ? digests(disk) : Map.of(),
            new Traits(disk.isForced() && disk.voters().size() == 1, 0, 0, 0, 0, List.of(), 0)));
  }

  private Map<Long, String> digests(Holding disk) {
    return disk.writes().stream()
        .skip(backups().saved.writes().size())
        .collect(
            Collectors.toMap(
                machine.world.revisions::get, Integer::toHexString, (_, later) -> later));
  }

  private Optional<Holding> findHolding(MemberDir place) {
    return Optional.ofNullable(machine.folders.get(place.dataDir())).map(folder -> folder.holding);
  }

  @Override
  public Later later(
      ClientProbe.Responder serving, Optional<ClusterGeneration> saved, boolean isSuspect) {
    return later(ModelNetwork.holdingOf(serving));
  }

  @Override
  public Later later(
      Plan plan, RecoveryPoint recoveryPoint, Optional<ClientProbe.Responder> standIn) {
    return later(
        standIn
            .map(ModelNetwork::holdingOf)
            .orElseGet(() -> backups().of(recoveryPoint.candidate())));
  }

  private Later later(Holding state) {
    return new Later() {
      @Override
      public Optional<Ancestry> of(MemberDir place, UncommittedTail tail) {
        return findHolding(place)
            .map(disk ->
                state.continues(disk)
                    ? Ancestry.CONTAINED
                    : disk.continues(state) ? Ancestry.AHEAD : Ancestry.DIFFERS);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public long prepare(Plan plan, RecoveryPoint recoveryPoint) {
    backups().adopt(recoveryPoint.candidate());
    return 0;
  }

  @Override
  public Staged stage(
      Plan plan, RecoveryPoint recoveryPoint, NewCluster cluster, NewMember member) {
    backups().adopt(recoveryPoint.candidate());
    List<Integer> writes = backups().of(recoveryPoint.candidate()).writes();
    ModelMachine.Folder folder =
        new ModelMachine.Folder(
            new WalMetadata(member.id().value(), cluster.id().value()),
            new Holding(
                "plan" + plan.definition().number(),
                writes,
                recoveryPoint.startRevision(),
                1,
                cluster.members().stream()
                    .map(one ->
                        new Peer(one.name(), one.id().value(), one.peerUrlTexts(), List.of()))
                    .toList(),
                Set.of()));
    folder.mark =
        Optional.of(
            new RecoveryMark(plan.id(), context.machine().name(), machine.id, plan.expected()));
    long hash = Integer.toUnsignedLong(writes.hashCode());
    return new Staged(put(folder), hash, hash, 0);
  }

  @Override
  public MemberDir stageEmpty(WalMetadata identity) {
    return put(new ModelMachine.Folder(identity, Holding.BLANK));
  }

  private MemberDir put(ModelMachine.Folder folder) {
    Path stage = Path.of("/stage/data");
    machine.folders.put(stage, folder);
    return MemberDir.of(stage);
  }

  @Override
  public void recordRestore(Plan plan, RecoveryPoint recoveryPoint, ClusterId made)
      throws IOException {
    backups().record(plan, recoveryPoint, made.value());
  }

  @Override
  public Users users(Plan plan, RecoveryPoint recoveryPoint) {
    return new Users(1, false, Map.of(), Map.of());
  }

  @Override
  public boolean hasAuthentication(PlanDefinition definition) {
    return false;
  }

  @Override
  public boolean hasAuthentication(MemberDir place) {
    return false;
  }

  @Override
  public void uploadSpool(Plan plan) {}

  @Override
  public void requireCurrentRewind(Plan plan) {}

  @Override
  public boolean isWhole(MemberDir place) {
    return true;
  }

  @Override
  public List<Long> findVoting(MemberDir place) {
    return List.of();
  }

  @Override
  public void carryOver(Plan earlier, Plan plan, ObjectName tail) {}

  @Override
  public void requireUnchanged(
      RecoveryPoint recoveryPoint, long hash, OptionalLong usersAndLeases) {}

  @Override
  public Optional<Finding> checkSecrets(Plan plan, RecoveryPoint recoveryPoint) {
    return Optional.empty();
  }

  @Override
  public ClientNotes review(Plan plan, RecoveryPoint recoveryPoint, Optional<MemberDir> late) {
    return ClientNotes.NONE;
  }

  @Override
  public boolean hasLaterUsers(MemberDir built, Plan plan, RecoveryPoint recoveryPoint) {
    return false;
  }

  @Override
  public Ancestry compare(MemberDir earlier, MemberDir later) {
    return Ancestry.UNSHOWN;
  }

  @Override
  public Optional<Revisions> findExtent(MemberDir place, UncommittedTail tail) {
    return findHolding(place).map(holding -> new Revisions(holding.revision(), 1));
  }
}
