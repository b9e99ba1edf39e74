package io.fireweed.recovery.build;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.RowListener;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.NetChanges;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.kubeadm.SigningKeys;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.cluster.KubernetesRestarts;
import io.fireweed.restore.files.MachineFiles;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Examines a restore point as Kubernetes will see it: whether its tokens are still accepted, and
/// which changes of objects it lacks.
record KubernetesReview(
    LocalDbOperations dbOperations, KubeadmFolder folder, Plan plan, RecoveryPoint recoveryPoint) {
  ClientNotes carryOut(Optional<MemberDir> late) throws IOException {
    Backups backups = dbOperations.backups();
    long revision = recoveryPoint.candidate().revision();
    ClusterGenerations generations = new ClusterGenerations(backups.catalog());
    ClusterGeneration generation =
        generations.choose(
            new Moment.AtRevision(revision), plan.definition().findHistoryToName(generations));
    List<Advice> warnings =
        new ArrayList<>(
            new SigningKeys(folder, MachineFiles.all(backups.catalog(), generation), revision)
                .check());
    List<String> lost = new ArrayList<>();
    if (plan.definition().at().isPresent()) {
      undone(warnings).forEach(text -> lost.add("undone: " + text));
    } else if (late.isPresent()) {
      dbOperations
          .findIn(late.get(), UncommittedTail.KEEP, tx -> beyond(tx, revision))
          .ifPresent(lines ->
              lines.forEach(text -> lost.add("only in " + late.get().dataDir() + ": " + text)));
    } else if (!plan.hasQuorumOfLogs()) {
      lost.add(
          "whatever was written after revision "
              + revision
              + (recoveryPoint.candidate().end().equals(LogPosition.START)
                  ? ", which the backups had at "
                      + recoveryPoint
                          .candidate()
                          .savedUntil(generation.reached())
                          .truncatedTo(ChronoUnit.SECONDS)
                  : "")
              + "; no backup or disk shows any such write");
    }
    return new ClientNotes(lost, warnings, next(), new Units(folder).findAgentAdvice());
  }

  private List<String> next() {
    List<String> next = new ArrayList<>(List.of(KubernetesRestarts.KUBELETS));
    next.add(
        "restart the pods that watch the API, such as operators and the network plugin, if they show old objects");
    if (!plan.definition().moved().isEmpty()) {
      next.add(KubernetesRestarts.NEW_ADDRESSES);
    }
    return next;
  }

  /// Describes the changes of Kubernetes objects that are undone by going back to the restore
  /// point, as far as the later backups show them.
  private List<String> undone(List<Advice> warnings) throws IOException {
    Backups backups = dbOperations.backups();
    NetChanges changes = new NetChanges();
    Period period =
        new Period(
            new Period.Start.After(new Moment.AtRevision(recoveryPoint.candidate().revision())),
            new Moment.Latest(),
            Optional.of(plan.definition().history()));
    try (Timeline timeline =
        Timeline.open(backups.catalog(), period, backups.scratch(), backups.progress())) {
      timeline.read(
          new RowListener() {
            private final KeyValueView view = new KeyValueView();

            @Override
            public void row(Row row, WriteTime seen) {
              add(row.value(), view, changes);
            }

            @Override
            public void kept(Row row, WriteTime seen) {
              row(row, seen);
            }

            @Override
            public void gap(Gap gap) {
              warnings.add(Advice.of("the backups do not show all that was undone"));
            }

            @Override
            public void restored(Restoration restoration) {}
          });
    } catch (Fault unread) {
      warnings.add(Advice.of("what was undone is not known: " + FailureText.of(unread)));
    }
    return changes.lines();
  }

  private static List<String> beyond(ReadTx tx, long revision) {
    NetChanges changes = new NetChanges();
    KeyValueView view = new KeyValueView();
    Optional<Cursor> rows = tx.findBucket(EtcdBucket.KEY.bytes()).map(Bucket::cursor);
    Bytes first = RevisionKey.put(new Revision(revision + 1, 0)).encode();
    for (boolean found = rows.isPresent() && rows.get().seek(first.segment());
        found;
        found = rows.get().next()) {
      add(rows.get().value(), view, changes);
    }
    return changes.lines();
  }

  /// Counts a key change among the changes of Kubernetes objects. A deletion is recognized by its
  /// version of 0.
  private static void add(MemorySegment row, KeyValueView view, NetChanges changes) {
    if (view.parse(row, 0, row.byteSize())) {
      changes.add(Bytes.of(view.key()), view.version());
    }
  }
}
