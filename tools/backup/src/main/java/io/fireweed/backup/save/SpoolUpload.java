package io.fireweed.backup.save;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.backup.state.agent.AgentState;
import io.fireweed.backup.state.agent.SpooledTickCopies;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.backup.workdir.Spool;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// Moves the objects of a [Spool] into the store, at the start of a backup run.
public record SpoolUpload(RunState run, Spool spool) {
  /// Uploads the spools that were written while the store had another address, unless a restore has
  /// replaced their cluster. Returns the number of uploaded objects.
  public static int adopt(RunState run) throws IOException {
    BackupJob job = run.job();
    Spool.requireReadable(job.workDir(), job.cluster().name(), job.machine());
    int count = 0;
    for (Spool other :
        Spool.ofOtherAddresses(
            job.workDir(), job.cluster().name(), job.machine(), job.repository())) {
      SpoolUpload upload = new SpoolUpload(run, other);
      Set<String> paths = other.objects().keySet();
      if (!upload.hasEnded(paths)) {
        int copied = other.copy();
        count += copied;
        if (copied == paths.size()) {
          upload.handOverHead();
        }
      } else if (!other.isStored(paths)) {
        run.problem(other.asideProblem());
      }
    }
    return count;
  }

  /// Moves the spool's objects into the store. If a restore has replaced their cluster, the spool
  /// is set aside instead.
  ///
  /// @return whether the spool had contents and was uploaded
  public boolean drain() throws IOException {
    Optional<SpooledTickCopies> spares = run.findAgentState().map(AgentState::spares);
    SequencedMap<String, ObjectName> objects =
        spares.isPresent() ? spares.get().objectsToUpload() : spool.objects();
    Optional<Head> head = spool.findHead();
    if (objects.isEmpty() && head.isEmpty()) {
      return false;
    }
    if (hasEnded(objects.keySet())) {
      spool
          .putAside(run.workspace(), objects.keySet(), run.clock().millis())
          .ifPresent(run::problem);
      return false;
    }
    for (Map.Entry<String, ObjectName> object : objects.entrySet()) {
      if (!spool.upload(object.getKey(), object.getValue())) {
        run.note("the spool's " + object.getValue() + " was damaged, and is left out");
        head = head.map(last -> last.wantingBase("an object in the spool was damaged"));
      }
      spool.repository().store().delete(object.getKey());
    }
    if (head.isPresent()) {
      keep(head.get());
    } else if (spool.repository().store().exists(run.job().machinePath() + Head.NAME)) {
      run.noteSkipped(
          "the spool's status file cannot be read, so the cluster was not compared with it");
    }
    spool.repository().store().delete(run.job().machinePath() + Head.NAME);
    if (!objects.isEmpty()) {
      run.note("the store is back: " + objects.size() + " objects from the spool are stored");
    }
    return true;
  }

  /// Makes the run continue from the spool's head, so that the cluster is compared with the last
  /// spooled writes.
  private void handOverHead() throws IOException {
    Optional<Head> spooled = spool.findHead();
    if (spooled.isPresent()
        && spool.findHead(run.job().repository()).stream()
            .allMatch(stored -> isBeyond(spooled.get(), stored))) {
      keep(spooled.get());
    }
  }

  private static boolean isBeyond(Head head, Head other) {
    return head.history().equals(other.history())
        && ObjectName.ORDER.compare(head.newest(), other.newest()) > 0;
  }

  private void keep(Head head) throws IOException {
    run.workspace().keep(Head.NAME, head.label(head.written(), "").encode(run.keys()));
  }

  /// {@return whether a restore or a recovery plan has replaced the cluster of the spooled objects}
  /// Uploading them would then extend the old history, which would contradict the restored cluster.
  private boolean hasEnded(Set<String> paths) throws IOException {
    Catalog catalog = run.readCatalog();
    ClusterGenerations generations = new ClusterGenerations(catalog);
    for (Folder folder : catalog.folders()) {

      if (paths.stream().anyMatch(path -> path.startsWith(folder.path()))
          && (generations.isReplaced(folder) || isReplacedByPlan(folder))) {
        return true;
      }
    }
    return false;
  }

  private boolean isReplacedByPlan(Folder folder) throws IOException {
    Optional<Long> cluster = folder.findClusterId();
    return cluster.isPresent()
        && run.job()
            .recoveryRecords()
            .isRecovered(cluster.get(), RecoveryRecords.PATIENCE, run.clock().instant());
  }
}
