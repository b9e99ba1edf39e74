package io.fireweed.recovery.node;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthStatusRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/// Sees to it that a join without a plan loses no write that only this machine's directory has.
///
/// @param serving a member of the cluster that is to be joined
record JoinCheck(Node node, RollCall call, RollCall.Voice serving) {
  /// A member reads every key to find those of some revisions, which only a small db may cost it.
  private static final long MAX_SEARCHED_BYTES = 64L << 20;

  /// Whether the cluster still has this member.
  private enum Standing {
    LISTED,
    REMOVED
  }

  void require() throws IOException {
    Optional<WalMetadata> own = node.directories().findWholeIdentity();
    if (node.orders().directory() == Orders.Directory.IGNORE) {
      return;
    }
    if (own.isEmpty()) {
      // A db without its log names no cluster.
      if (node.directories().findIdentity().isEmpty()
          && node.directories().findRemains().isPresent()) {
        requireContained(Standing.LISTED);
      }
    } else if (own.get().clusterId() != serving.clusterId()) {
      requireNothingOwn(own.get().clusterId());
    } else if (serving.members().stream()
        .noneMatch(member -> member.getID() == own.get().nodeId())) {
      requireContained(Standing.REMOVED);
    } else if (!node.directories().isInUse()) {
      requireNotForced(own.get());
      requireContained(Standing.LISTED);
    }
  }

  private Optional<Workshop.Ending> findEnding() throws IOException {
    return node.workshop().findEnding(node.machine().place(), UncommittedTail.DROP);
  }

  private long revision() {
    return serving.findRevision().orElse(serving.status().getHeader().getRevision());
  }

  private void requireReached(long here) {
    long there = revision();
    if (here > there) {
      throw lacking(here, "it at " + there + ": it has started empty, or from old copies");
    }
  }

  /// A member that was forced has removed this one, and may have lacked its last writes. Members
  /// that started empty or from old copies still list it, and raft would put their log over its
  /// own.
  private void requireContained(Standing standing) throws IOException {
    Optional<Workshop.Ending> ending = findEnding();
    if (ending.isEmpty()) {
      return;
    }
    requireReached(ending.get().revision());
    if (lacksUsersOf(ending.get())) {
      throw lacking(
          ending.get().revision(),
          "that it lacks changes of users or roles: it was forced from a member that was behind");
    }
    Optional<Long> differing = findDiffering(ending.get(), standing);
    if (differing.isPresent()) {
      throw lacking(
          ending.get().revision(),
          "that revision "
              + differing.get()
              + " reads differently there: it was forced from a member that was behind, or runs on old copies");
    }
    if (standing == Standing.LISTED) {
      return;
    }
    // A member that dies may not yet have noted that its last entries are committed.
    Optional<Workshop.Ending> logged =
        node.workshop()
            .findEnding(node.machine().place(), UncommittedTail.KEEP)
            .filter(all -> !all.equals(ending.get()));
    if (logged.isPresent()
        && (logged.get().revision() > revision()
            || lacksUsersOf(logged.get())
            || findDiffering(logged.get(), Standing.LISTED).isPresent())) {
      node.patience()
          .say(
              "warning: the log of this disk ends with writes that the cluster lacks. If the cluster was forced, they may have been acknowledged; fireweed salvage gets them from the old directory");
    }
  }

  private boolean lacksUsersOf(Workshop.Ending ending) {
    return ending.authRevision() > 1
        && tellsAuthRevision()
        && serving.ask(Rpc.AUTH_STATUS, AuthStatusRequest.getDefaultInstance()).getAuthRevision()
            < ending.authRevision();
  }

  /// The question goes through the log, where it would end a member of 3.4.
  private boolean tellsAuthRevision() {
    return serving.members().stream()
        .allMatch(
            member ->
                call.find(serving.clusterId(), member.getID())
                    .filter(voice -> voice.status().getVersion().matches("3\\.([5-9]|\\d\\d)\\..*"))
                    .isPresent());
  }

  /// {@return one of the disk's last revisions that the cluster has otherwise}
  private Optional<Long> findDiffering(Workshop.Ending ending, Standing standing) {
    Optional<Long> undone =
        ending.deletes().stream().filter(this::isUndone).map(KeyValue::getModRevision).findFirst();
    if (undone.isPresent()) {
      return undone;
    }
    for (KeyValue put : ending.puts()) {
      RangeRequest request =
          RangeRequest.newBuilder().setKey(put.getKey()).setRevision(put.getModRevision()).build();
      try {
        if (!serving.ask(Rpc.RANGE, request).getKvsList().equals(List.of(put))) {
          return Optional.of(put.getModRevision());
        }
      } catch (Fault failure) {
        // Silence is no agreement.
        if (!CallWords.isAbout(failure, EtcdError.COMPACTED)) {
          throw failure;
        }
        return findDifferingSurvivor(ending, standing);
      }
    }
    return Optional.empty();
  }

  /// {@return whether the cluster had a key when the disk deleted it, or still has it from before}
  private boolean isUndone(KeyValue deleted) {
    RangeRequest.Builder request =
        RangeRequest.newBuilder().setKey(deleted.getKey()).setKeysOnly(true);
    List<KeyValue> rows;
    try {
      rows =
          serving
              .ask(Rpc.RANGE, request.setRevision(deleted.getModRevision()).build())
              .getKvsList();
    } catch (Fault failure) {
      if (!CallWords.isAbout(failure, EtcdError.COMPACTED)) {
        throw failure;
      }
      rows = serving.ask(Rpc.RANGE, request.setRevision(0).build()).getKvsList();
    }
    return rows.stream().anyMatch(row -> row.getCreateRevision() < deleted.getModRevision());
  }

  /// A compaction leaves the keys that have not changed since. Those of the disk's last revisions
  /// must be the disk's.
  private Optional<Long> findDifferingSurvivor(Workshop.Ending ending, Standing standing) {
    long from = ending.puts().stream().mapToLong(KeyValue::getModRevision).min().orElseThrow() + 1;
    ByteString lowest = ByteString.copyFrom(new byte[1]);
    List<KeyValue> survivors =
        serving.status().getDbSize() > MAX_SEARCHED_BYTES
            ? List.of()
            : serving
                .ask(
                    Rpc.RANGE,
                    RangeRequest.newBuilder()
                        .setKey(lowest)
                        .setRangeEnd(lowest)
                        .setMinModRevision(from)
                        .setMaxModRevision(ending.revision())
                        .setLimit(ending.puts().size())
                        .build())
                .getKvsList();
    Optional<Long> differing =
        survivors.stream()
            .filter(row -> !ending.puts().contains(row))
            .map(KeyValue::getModRevision)
            .findFirst();
    // Every member that was down for long is in that state.
    if (standing == Standing.REMOVED
        && differing.isEmpty()
        && !survivors.contains(ending.puts().getFirst())) {
      node.patience()
          .say(
              "warning: the cluster has compacted the last revisions of this disk, so nothing shows that it has their writes; if it was forced, keep the old directory");
    }
    return differing;
  }

  /// Refuses a directory of another cluster that has writes of its own.
  private void requireNothingOwn(long cluster) throws IOException {
    if (node.plans().replaced().containsKey(cluster)) {
      requireNothingUnreported();
      return;
    }
    if (isAbandoned(cluster)) {
      return;
    }
    Optional<RestoreRecord> restore =
        node.restoresFrom(cluster).stream()
            .filter(record -> record.clusterId() == serving.clusterId())
            .findFirst();
    if (restore.isEmpty() && node.orders().kin() != Orders.Kin.OF_THE_BACKUPS) {
      return;
    }
    long here = requireRevision(cluster);
    if (restore.isPresent()) {
      if (here > restore.get().revision()) {
        throw lacking(here, "that it was restored from revision " + restore.get().revision());
      }
      Optional<Long> differing =
          findEnding().flatMap(ending -> findDiffering(ending, Standing.LISTED));
      if (differing.isPresent()) {
        throw lacking(
            here,
            "that revision "
                + differing.get()
                + " reads differently there: this member was forced");
      }
      return;
    }
    long start =
        node.backups().catalog().restores().values().stream()
            .filter(record -> record.clusterId() == cluster)
            .mapToLong(RestoreRecord::startRevision)
            .max()
            .orElse(1);
    if (here > start) {
      throw new RefusedException(
          "%s: expected a member of cluster %s, found one of %s with writes of its own, up to revision %d"
              .formatted(
                  node.machine().place().dataDir(),
                  new ClusterId(serving.clusterId()),
                  new ClusterId(cluster),
                  here),
          "look at them: fireweed ls "
              + ShellWord.of(node.machine().place().dataDir())
              + ". To join, and leave them out: fireweed node join --directory ignore");
    }
  }

  /// A machine that has missed the plan is told after its join. One that took part may have done so
  /// without this disk.
  private void requireNothingUnreported() throws IOException {
    String name = node.machine().name();
    for (Plan plan : node.plans().all()) {
      if (plan.has(Step.IN, name)
          && plan.findClusterId().equals(Optional.of(serving.clusterId()))) {
        List<String> missing =
            new OldDirectory(node, plan, name).onDisk(Optional.of(node.machine().place()), true);
        if (!missing.isEmpty()) {
          throw new RefusedException(
              "expected a disk that plan "
                  + plan.id()
                  + " has seen, found one with more"
                  + OldQuorum.UNTOUCHED,
              missing.getFirst()
                  + ". To join, and leave them out: fireweed node join --directory ignore");
        }
      }
    }
  }

  private boolean isAbandoned(long cluster) throws IOException {
    for (Plan plan : node.plans().all()) {
      if (plan.has(Step.ABANDONED, "") && plan.findClusterId().equals(Optional.of(cluster))) {
        return true;
      }
    }
    return false;
  }

  /// {@return how far the directory of another cluster is}
  private long requireRevision(long cluster) throws IOException {
    MemberDir place = node.machine().place();
    Optional<Workshop.Ending> ending = findEnding();
    // A join leaves nothing but ids until its member has started.
    if (ending.isEmpty() && !(Files.notExists(place.db()) && node.directories().logEnd() == 0)) {
      throw new RefusedException(
          "%s: expected a member of cluster %s, found one of %s that cannot be read, and may have writes of its own"
              .formatted(
                  place.dataDir(), new ClusterId(serving.clusterId()), new ClusterId(cluster)),
          "see what is left: fireweed doctor "
              + ShellWord.of(place.dataDir())
              + ". To join, and leave it out: fireweed node join --directory ignore");
    }
    return ending.map(Workshop.Ending::revision).orElse(0L);
  }

  /// A member that was forced keeps its ids, and would start as a cluster of one again.
  private void requireNotForced(WalMetadata own) throws IOException {
    if (node.directories()
            .findRoster()
            .filter(
                roster ->
                    roster.voters().stream().map(Peer::id).toList().equals(List.of(own.nodeId())))
            .isPresent()
        && serving.id() != own.nodeId()) {
      throw new RefusedException(
          node.machine().place().dataDir()
              + ": expected a member of the cluster at "
              + serving.endpoint()
              + ", found a cluster of one, as after --force-new-cluster",
          "to join, and lose the writes that it took alone: fireweed node join --directory ignore. To keep those instead, stop the others, start this one, and replace them");
    }
  }

  private static RefusedException lacking(long here, String found) {
    return new Flaw(
            "expected a cluster that has revision " + here + " as this disk does, found " + found,
            "a recovery takes the furthest disk, and names the writes that it leaves out; stop etcd on every machine, then on each: fireweed node recover. To join, and lose what only this disk has, add --directory ignore")
        .refusal();
  }
}
