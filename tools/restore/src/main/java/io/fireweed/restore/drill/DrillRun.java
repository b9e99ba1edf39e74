package io.fireweed.restore.drill;

import io.fireweed.client.CallWords;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.SnapshotImage.Digest;
import io.fireweed.format.schema.check.SchemaFinding;
import io.fireweed.format.schema.hash.StatusHash;
import io.fireweed.host.Progress;
import io.fireweed.host.SideBySide;
import io.fireweed.host.verify.CheckedDb;
import io.fireweed.host.verify.Verification;
import io.fireweed.host.verify.VerifyReport;
import io.fireweed.restore.cluster.MembersFile;
import io.fireweed.restore.cluster.Placement;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.Restore;
import io.fireweed.restore.cluster.RestoreOutcome;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.cluster.SourceUse;
import io.fireweed.restore.directory.DirectoryState;
import io.fireweed.restore.secrets.SavedKeys;
import io.fireweed.restore.secrets.SecretsCheck;
import io.fireweed.restore.secrets.SecretsReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// One drill, from the source to the report.
final class DrillRun {
  private static final int FINDINGS_TOLD = 10;

  private final Disk disk;
  private final DrillWatch watch;
  private final DrillPlan plan;
  private final WorkArea area;
  private final long startNanos = System.nanoTime();
  private final List<DrillStep> steps = new ArrayList<>();
  private final Set<String> adjusted = new LinkedHashSet<>();
  private String origin = "";
  private Optional<SourceFacts> facts = Optional.empty();
  private Optional<EtcdProgram> etcd = Optional.empty();
  private Optional<BuiltInSnapshot> builtIn = Optional.empty();
  private Optional<LostCluster.Remains> remains = Optional.empty();

  DrillRun(Disk disk, DrillWatch watch, DrillPlan plan, WorkArea area) {
    this.disk = disk;
    this.watch = watch;
    this.plan = plan;
    this.area = area;
  }

  DrillReport run() throws IOException {
    EtcdProgram.Search search = EtcdProgram.search(plan.etcd(), area.directory());
    if (search instanceof EtcdProgram.Search.Found(EtcdProgram program)) {
      etcd = Optional.of(program);
    }
    Optional<Path> placed = placeSource();
    if (placed.isEmpty()) {
      return report();
    }
    Path source = placed.get();
    watch.begin("verifying the snapshot");
    long start = System.nanoTime();
    VerifyReport verified = Verification.of(disk, source);
    if (!verified.isSound() || verified.status().isEmpty() || verified.hashKv().isEmpty()) {
      add(DrillStep.Kind.VERIFY, "", damaged(verified), start);
      return report();
    }
    try (DbFile db = DbFile.open(disk, source);
        ReadTx tx = db.read()) {
      SourceFacts told =
          SourceFacts.of(
              tx,
              verified.hashKv().get(),
              verified.status().get(),
              verified.isDigestProven() || plan.source() instanceof DrillPlan.Source.Point);
      facts = Optional.of(told);
      add(DrillStep.Kind.VERIFY, "", judge(told), start);
      decrypt(tx);
      Proof proof = told.digestProven() ? Proof.DIGEST : Proof.STRUCTURE;
      switch (search) {
        case EtcdProgram.Search.Unusable(String reason) -> {
          RestorePlan restore = planFor(source, proof, TrialSockets.onPaper());
          restoreAndCompare(restore, tx, told);
          add(DrillStep.Kind.START, "", new StepResult.Skipped(reason), System.nanoTime());
        }
        case EtcdProgram.Search.Found(EtcdProgram program) ->
            tryWith(program, source, proof, tx, told);
      }
    }
    return report();
  }

  /// Adds a step only if the source has values that Kubernetes has encrypted.
  private void decrypt(ReadTx tx) throws IOException {
    long start = System.nanoTime();
    SecretsReport secrets =
        SecretsCheck.ofAll(
            tx,
            plan.source() instanceof DrillPlan.Source.Point(_, SavedKeys keys)
                ? keys
                : SavedKeys.none());
    List<StepResult> results = new ArrayList<>();
    if (secrets.decryptedCount() > 0) {
      results.add(new StepResult.Decrypted(secrets));
    }
    secrets.unchecked().forEach(what -> results.add(new StepResult.NotChecked(what)));
    if (!secrets.keyless().isEmpty()) {
      results.add(new StepResult.Unreadable(secrets));
    }
    results.forEach(result -> add(DrillStep.Kind.DECRYPT, "", result, start));
  }

  private DrillReport report() {
    Optional<Path> kept =
        switch (plan.remains()) {
          case KEPT -> Optional.of(area.directory());
          case REMOVED -> Optional.empty();
        };
    return new DrillReport(
        origin, facts, etcd, steps, List.copyOf(adjusted), kept, since(startNanos));
  }

  /// {@return the file to restore; nothing if the cluster that was to be saved has failed}
  private Optional<Path> placeSource() throws IOException {
    return switch (plan.source()) {
      case DrillPlan.Source.Given given -> Optional.of(placeGiven(given));
      case DrillPlan.Source.Point(CheckedDb db, _) ->
          Optional.of(placeGiven(new DrillPlan.Source.Given(db.file())));
      case DrillPlan.Source.BuiltIn() -> Optional.of(placeBuiltIn());
      case DrillPlan.Source.Lost(Duration load) ->
          etcd.isEmpty() ? Optional.of(placeBuiltIn()) : loseCluster(etcd.get(), load);
    };
  }

  private Optional<Path> loseCluster(EtcdProgram program, Duration load) throws IOException {
    origin = "three members of " + program.describe() + ", destroyed for this drill";
    LostCluster cluster =
        new LostCluster(
            program,
            disk,
            watch,
            area,
            plan,
            (kind, result, startNanos) -> add(kind, "", result, startNanos));
    remains = cluster.live(load);
    return remains.map(LostCluster.Remains::snapshot);
  }

  private Path placeBuiltIn() throws IOException {
    BuiltInSnapshot snapshot = BuiltInSnapshot.load();
    Path file = area.directory().resolve("snapshot.db");
    snapshot.writeTo(file);
    origin = "built-in snapshot, saved from etcd " + snapshot.etcd();
    builtIn = Optional.of(snapshot);
    return file;
  }

  private Path placeGiven(DrillPlan.Source.Given source) throws IOException {
    Path given = source.path();
    if (disk.kind(given) != FileKind.DIRECTORY) {
      origin = given.toString();
      return given;
    }
    MemberDir member =
        source.walDir().map(wal -> MemberDir.of(given, wal)).orElse(MemberDir.of(given));
    DirectoryState state = DirectoryState.look(disk, member);
    state.requireNothingBeyond();
    origin = state.db().toString();
    return state.db();
  }

  private static StepResult damaged(VerifyReport report) {
    List<String> findings = new ArrayList<>();
    if (report.digest() instanceof Digest.Invalid(var stored, var computed)) {
      findings.add("sha256 expected " + stored.toHex() + " as stored, found " + computed.toHex());
    }
    report.structure().findings().forEach(finding -> findings.add(finding.message()));
    report.schema().stream()
        .flatMap(schema -> schema.findings().stream())
        .filter(finding -> finding.severity() == SchemaFinding.Severity.ERROR)
        .forEach(finding -> findings.add(finding.message()));
    return new StepResult.Damaged(
        report
            .findUnknownEncoding()
            .map(unknown -> "nothing was restored: " + unknown.advice("the snapshot"))
            .orElse("damaged: nothing was restored"),
        findings.stream().limit(FINDINGS_TOLD).toList());
  }

  private StepResult judge(SourceFacts told) {
    Differences differences = new Differences();
    String vouched = told.digestProven() ? "sound, sha256 right" : "sound, no sha256 to check";
    if (builtIn.isPresent()) {
      builtIn.get().compare(told, differences);
      vouched = "sound, sha256 right, as its etcd said";
    }
    if (remains.isPresent()) {
      remains.get().compare(told, differences);
      vouched = "sound, sha256 right, as its members served it";
    }
    return differences.result(vouched);
  }

  private RestorePlan planFor(Path source, Proof proof, TrialSockets sockets) {
    MembersFile members = MembersFile.ofPairs(sockets.pairs(), Drill.TOKEN);
    Path directory = area.directory().resolve("members");
    RestorePlan restore = RestorePlan.ofAll(source, members, directory, proof);
    return etcd.isPresent()
        ? restore.fitting(etcd.get().release())
        : restore.withRelease(EtcdRelease.V3_7);
  }

  private static Path membersDirectory(RestorePlan restore) {
    Path first = restore.placements().getFirst().places().dataDir();
    return Optional.ofNullable(first.getParent()).orElseThrow();
  }

  /// {@return whether the files are as they must be}
  private boolean restoreAndCompare(RestorePlan restore, ReadTx tx, SourceFacts told)
      throws IOException {
    watch.begin("restoring three members");
    long start = System.nanoTime();
    disk.createDirectories(membersDirectory(restore));
    Restore restorer = new Restore(disk, watch);
    RestoreOutcome outcome =
        plan.source() instanceof DrillPlan.Source.Point(CheckedDb db, _)
            ? new RestoreOutcome.Restored(restorer.execute(restore, db, SourceUse.COPY))
            : restorer.execute(restore);
    if (!(outcome instanceof RestoreOutcome.Restored(var report))) {
      throw new CorruptException(restore.source() + ": the snapshot changed during the drill");
    }
    add(
        DrillStep.Kind.RESTORE,
        "",
        new StepResult.Passed("built once, placed " + report.plan().placements().size() + " times"),
        start);
    watch.begin("comparing every row");
    List<Timed<FileComparison.Compared>> dbs =
        sideBySide(
            restore.placements(),
            (placement, progress) ->
                new FileComparison(disk, tx, told, restore, progress).compare(placement));
    LogComparison logs = new LogComparison(disk, restore);
    Optional<StatusHash> first = Optional.empty();
    boolean equal = true;
    for (int i = 0; i < dbs.size(); i++) {
      Placement placement = restore.placements().get(i);
      String name = placement.member().name();
      FileComparison.Compared compared = dbs.get(i).result();
      adjusted.addAll(compared.adjusted());
      StepResult result = compared.result();
      if (first.isEmpty()) {
        first = compared.status();
      } else if (!compared.status().equals(first) && result instanceof StepResult.Passed) {
        Differences differences = new Differences();
        differences.compare("status hash of all members", first, compared.status());
        result = differences.result("");
      }
      steps.add(new DrillStep(DrillStep.Kind.READ_FILES, name, result, dbs.get(i).took()));
      long logBegan = System.nanoTime();
      StepResult log = logs.compare(placement);
      add(DrillStep.Kind.READ_LOG, name, log, logBegan);
      equal &= result instanceof StepResult.Passed && log instanceof StepResult.Passed;
    }
    return equal;
  }

  private void tryWith(EtcdProgram program, Path source, Proof proof, ReadTx tx, SourceFacts told)
      throws IOException {
    TrialSockets three = area.newSockets();
    TrialSockets sockets =
        plan.trial() instanceof DrillPlan.Trial.OneMember ? three.first() : three;
    RestorePlan restore = planFor(source, proof, sockets);
    if (!restoreAndCompare(restore, tx, told)) {
      skipStart();
      return;
    }
    watch.begin("waiting for members of " + program.describe() + " to be healthy");
    long start = System.nanoTime();
    TrialCluster cluster = TrialCluster.launch(program, sockets, membersDirectory(restore), area);
    // The keys are indexed while the members start.
    try (LiveKeys keys = LiveKeys.load(tx)) {
      Optional<StepResult.Unhealthy> trouble = cluster.awaitHealthy(plan.healthLimit());
      if (trouble.isPresent()) {
        add(DrillStep.Kind.START, "", trouble.get(), start);
        add(DrillStep.Kind.STOP, "", cluster.stop(), System.nanoTime());
        return;
      }
      add(DrillStep.Kind.START, "", new StepResult.Passed("healthy: " + program.describe()), start);
      readBack(cluster, sockets, restore, tx, keys, told, start);
    }
  }

  private void skipStart() {
    StepResult why = new StepResult.Skipped("the files differ already");
    add(DrillStep.Kind.START, "", why, System.nanoTime());
  }

  private void readBack(
      TrialCluster cluster,
      TrialSockets sockets,
      RestorePlan restore,
      ReadTx tx,
      LiveKeys keys,
      SourceFacts told,
      long startedNanos)
      throws IOException {
    try {
      watch.begin("reading the members back through the API");
      addAll(
          DrillStep.Kind.READ_API,
          sockets.members().stream().map(TrialSockets.Member::name).toList(),
          sideBySide(
              sockets.members(),
              (member, progress) ->
                  readBack(
                      new ApiComparison(
                          tx, keys, told, restore, progress, plan.login(), startedNanos),
                      member)));
      if (plan.trial() instanceof DrillPlan.Trial.OneMember(var command, var variables)
          && command.isPresent()) {
        long start = System.nanoTime();
        add(
            DrillStep.Kind.COMMAND,
            "",
            OperatorsCommand.run(
                command.get(), variables, sockets.members().getFirst(), area, plan.healthLimit()),
            start);
        // The command may have written, so the files cannot be compared afterwards.
        return;
      }
    } finally {
      watch.begin("stopping etcd");
      long start = System.nanoTime();
      add(DrillStep.Kind.STOP, "", cluster.stop(), start);
    }
    watch.begin("comparing the files again");
    addAll(
        DrillStep.Kind.READ_AGAIN,
        restore.placements().stream().map(placement -> placement.member().name()).toList(),
        sideBySide(
            restore.placements(),
            (placement, progress) ->
                new FileComparison(disk, tx, told, restore, progress)
                    .compareAfterUse(placement.places().db())));
  }

  private StepResult readBack(ApiComparison api, TrialSockets.Member member) {
    try {
      return api.compare(member);
    } catch (RefusedException e) {
      if (plan.refusedLogin() == DrillPlan.RefusedLogin.FAILS || !CallWords.isDenied(e)) {
        throw e;
      }
      return new StepResult.Skipped(
          "the backup refuses the configured login: name a configuration with its cluster.user and cluster.password-file in -c (compared: files, health)");
    } catch (UnavailableException e) {
      return new StepResult.Unhealthy(FailureText.of(e), List.of());
    } catch (NotFoundException e) {
      Differences differences = new Differences();
      differences.add(new Difference.Damage(FailureText.of(e)));
      return differences.result("");
    }
  }

  /// What is done for one member.
  private interface MemberStep<M, R> {
    R run(M member, Progress progress) throws IOException;
  }

  private record Timed<R>(R result, Duration took) {}

  /// The members have the same work, so the progress of the first one stands for all.
  private <M, R> List<Timed<R>> sideBySide(List<M> members, MemberStep<M, R> step)
      throws IOException {
    return SideBySide.work(
        members,
        member -> {
          long start = System.nanoTime();
          R result = step.run(member, member.equals(members.getFirst()) ? watch : Progress.NONE);
          return new Timed<>(result, since(start));
        });
  }

  private void addAll(DrillStep.Kind kind, List<String> members, List<Timed<StepResult>> results) {
    for (int i = 0; i < members.size(); i++) {
      steps.add(
          new DrillStep(kind, members.get(i), results.get(i).result(), results.get(i).took()));
    }
  }

  private void add(DrillStep.Kind kind, String member, StepResult result, long startNanos) {
    steps.add(new DrillStep(kind, member, result, since(startNanos)));
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
