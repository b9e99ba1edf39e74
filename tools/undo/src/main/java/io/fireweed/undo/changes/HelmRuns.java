package io.fireweed.undo.changes;

import io.fireweed.kubernetes.author.Managers;
import io.fireweed.kubernetes.author.Version;
import io.fireweed.kubernetes.author.Version.Release;
import io.fireweed.kubernetes.key.HelmRecord;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.undo.changes.Act.Action;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// Follows the commands of Helm by the records of their releases.
///
/// | command | its writes, in order |
/// |---|---|
/// | install | may create a namespace and CRDs; creates record 1; objects; updates record 1 |
/// | upgrade, rollback | may delete old records; creates record N; objects; updates N - 1 and N |
/// | uninstall | updates record N; deletes the objects; updates N; deletes all records |
///
/// Each hook adds an update of the record, and then writes of objects that name no release. The
/// label `status` of a record only refines these rules, because the record may be encrypted.
///
/// Source: Helm 4.2.
final class HelmRuns {
  /// Helm waits for hooks and workloads, by default for 5 minutes each.
  static final long MAX_PAUSE_MILLIS = 900_000;

  private static final int MAX_RUNS = 1000;

  private record Name(String tenant, Release release) {}

  private enum Phase {
    /// Old records were deleted, and a new one may follow.
    PRUNING,
    DEPLOYING,
    /// The newest record was updated while no command ran, as at the start of an uninstall.
    REMOVING,
    /// An uninstall deletes the records, so it has finished with the objects.
    PURGING,
    DONE
  }

  /// The last command for one release.
  private static final class Run {
    final Name name;
    final Draft draft;
    HelmRecord record;
    Phase phase;
    Deed.Stamp last;

    /// Whether it counts as done only because its encrypted record was updated.
    boolean mayRunHook;

    Run(Name name, Draft draft, HelmRecord record, Phase phase, Deed.Stamp last) {
      this.name = name;
      this.draft = draft;
      this.record = record;
      this.phase = phase;
      this.last = last;
    }

    void call(Action action) {
      draft.helm = Optional.of(new Act.Helm(action, record));
    }

    boolean is(Action action) {
      return draft.helm.filter(helm -> helm.action() == action).isPresent();
    }
  }

  private final Drafts drafts;
  private final Lanes lanes;
  private final SequencedMap<Name, Run> runs = new LinkedHashMap<>(16, 0.75f, true);

  HelmRuns(Drafts drafts, Lanes lanes) {
    this.drafts = drafts;
    this.lanes = lanes;
  }

  /// {@return the act of a deed, if Helm has done it}
  Optional<Draft> join(Deed deed) throws IOException {
    Optional<ObjectKey> object = deed.edit().step().object();
    if (object.isEmpty()
        || deed.isPutBack()
        || deed.isNoise()
        || Managers.isFireweed(deed.manager())
        || Managers.isKubectl(deed.manager())) {
      return Optional.empty();
    }
    Optional<HelmRecord> record = HelmRecord.find(object.get());
    Optional<Run> run =
        record.isPresent()
            ? Optional.of(takeRecord(deed, object.get().tenant(), record.get()))
            : takeObject(deed, object.get());
    run.ifPresent(found -> found.last = deed.stamp());
    return run.map(found -> found.draft);
  }

  /// {@return whether an act is a command that has not written all its objects yet}
  boolean isRunning(Draft draft) {
    return runs.values().stream()
        .filter(run -> run.draft.name == draft.name)
        .anyMatch(run ->
            run.phase == Phase.DEPLOYING
                || (run.phase == Phase.REMOVING && run.is(Action.UNINSTALL)));
  }

  void clear() {
    runs.clear();
  }

  private Run takeRecord(Deed deed, String tenant, HelmRecord record) throws IOException {
    Name name = new Name(tenant, new Release(record.namespace(), record.release()));
    Optional<Run> known = Optional.ofNullable(runs.get(name)).filter(run -> isAlive(run, deed));
    String status = deed.version().map(version -> version.label("status")).orElse("");
    if (deed.edit().isCreation()) {
      return deploy(deed, name, record, known, status);
    }
    if (deed.edit().isRemoval()) {
      Optional<Run> going =
          known.filter(run ->
              switch (run.phase) {
                case REMOVING, PURGING -> true;
                case PRUNING -> isNear(run, deed);
                case DEPLOYING, DONE -> false;
              });
      Run run = going.isPresent() ? going.get() : begin(deed, name, record, Phase.PRUNING);
      if (run.phase == Phase.REMOVING) {
        run.phase = Phase.PURGING;
        run.call(Action.UNINSTALL);
      }
      return run;
    }
    boolean isUninstall = status.startsWith("uninstall");
    Optional<Run> going =
        known.filter(run ->
            run.phase == Phase.REMOVING
                ? run.is(Action.UNINSTALL) || isNear(run, deed)
                : run.phase == Phase.DEPLOYING && !isUninstall);
    Run run = going.isPresent() ? going.get() : begin(deed, name, record, Phase.REMOVING);
    if (isUninstall) {
      run.call(Action.UNINSTALL);
    }
    if (run.phase == Phase.DEPLOYING
        && record.equals(run.record)
        && !status.startsWith("pending")) {
      run.phase = Phase.DONE;
      run.mayRunHook = status.isEmpty();
    }
    return run;
  }

  private Run deploy(Deed deed, Name name, HelmRecord record, Optional<Run> known, String status)
      throws IOException {
    Optional<Run> pruning =
        known.filter(
            run -> run.phase == Phase.PRUNING && record.version() > 1 && isNear(run, deed));
    Run run;
    if (pruning.isPresent()) {
      run = pruning.get();
      run.phase = Phase.DEPLOYING;
      run.record = record;
    } else {
      Optional<Draft> lead = lanes.takeHelmsLead(deed);
      Draft draft = lead.isPresent() ? lead.get() : drafts.begin(deed);
      run = keep(new Run(name, draft, record, Phase.DEPLOYING, deed.stamp()));
    }
    run.call(
        switch (status) {
          case "pending-install" -> Action.INSTALL;
          case "pending-rollback" -> Action.ROLLBACK;
          default -> record.version() == 1 ? Action.INSTALL : Action.UPGRADE;
        });
    return run;
  }

  private Run begin(Deed deed, Name name, HelmRecord record, Phase phase) throws IOException {
    Run run = keep(new Run(name, drafts.begin(deed), record, phase, deed.stamp()));
    run.call(Action.OTHER);
    return run;
  }

  private Run keep(Run run) throws IOException {
    Run replaced = runs.put(run.name, run);
    if (replaced != null) {
      drafts.retire(replaced.draft);
    }
    if (runs.size() > MAX_RUNS) {
      runs.pollFirstEntry();
    }
    return run;
  }

  private Optional<Run> takeObject(Deed deed, ObjectKey object) {
    Optional<Release> release = deed.version().flatMap(Version::findRelease);
    boolean isHook = deed.version().filter(Version::isHelmHook).isPresent();
    Optional<Run> found;
    if (release.isPresent()) {
      found =
          Optional.ofNullable(runs.get(new Name(object.tenant(), release.get())))
              .filter(run -> accepts(run, deed));
    } else if (isHook) {
      found = findLatest(object, deed, /* isHook= */ true);
    } else {
      found =
          deed.version().isEmpty()
              ? findLatest(object, deed, /* isHook= */ false)
              : Optional.empty();
    }
    found.ifPresent(run -> {
      if (run.phase == Phase.DONE) {
        run.phase = Phase.DEPLOYING;
      } else if (run.phase == Phase.REMOVING && !isHook) {
        run.call(Action.UNINSTALL);
      }
      if (run.draft.manager.isEmpty()) {
        run.draft.manager = deed.manager();
      }
    });
    return found;
  }

  /// {@return the command that has most likely written a hook, or an encrypted object}
  private Optional<Run> findLatest(ObjectKey object, Deed deed, boolean isHook) {
    return runs.values().stream()
        .filter(run -> run.name.tenant().equals(object.tenant()))
        .filter(run ->
            object.namespace().isEmpty() || object.namespace().equals(run.record.namespace()))
        .filter(run ->
            isHook
                ? run.phase == Phase.DEPLOYING
                    || run.phase == Phase.REMOVING
                    || (run.mayRunHook && isNear(run, deed))
                : isNear(run, deed) && accepts(run, deed))
        .max(Comparator.comparingLong(run -> run.last.revision()))
        .filter(run -> isAlive(run, deed));
  }

  private boolean accepts(Run run, Deed deed) {
    return isAlive(run, deed)
        && (run.phase == Phase.DEPLOYING
            || (run.phase == Phase.REMOVING && deed.edit().isRemoval()));
  }

  /// A backup between two writes does not end a command, so the earliest possible time counts.
  private boolean isAlive(Run run, Deed deed) {
    return deed.edit().step().earliestMillis() - run.last.seen().byMillis() <= MAX_PAUSE_MILLIS
        && drafts.isOpen(run.draft);
  }

  private static boolean isNear(Run run, Deed deed) {
    return deed.stamp().isWithin(Lanes.MAX_PAUSE_MILLIS, run.last);
  }
}
