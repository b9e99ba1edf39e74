package io.fireweed.cli.fireweed;

import io.fireweed.archive.point.AutoBump;
import io.fireweed.archive.point.PointRequest;
import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.packed.UnpackingDisk;
import io.fireweed.cli.print.RevisionWarning;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.text.HumanText;
import io.fireweed.host.Progress;
import io.fireweed.recovery.directory.RevisionCeiling;
import io.fireweed.recovery.restore.ArchiveRestore;
import io.fireweed.recovery.restore.Bump;
import io.fireweed.recovery.restore.MembersFile;
import io.fireweed.recovery.restore.Proof;
import io.fireweed.recovery.restore.Remark;
import io.fireweed.recovery.restore.Restore;
import io.fireweed.recovery.restore.RestoreOutcome;
import io.fireweed.recovery.restore.RestorePlan;
import io.fireweed.recovery.restore.RestorePreview;
import io.fireweed.recovery.restore.RestoreReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// `fireweed restore POINT --members M --output-dir DIR`.
final class RestoreVerb implements Action {
  private static final String DETAILS =
      """
      Builds every member of a new cluster from one snapshot in one go. MEMBERS is a YAML file or
      pairs as in m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380. Each member's directory is built
      under a hidden name and renamed when everything is proven and on disk; a directory that is in
      use or not empty is refused.

      POINT may also be the data directory of a dead member, if its log holds no write that its db
      lacks; for one that ran with --wal-dir, name that directory with --wal-dir here too.

      The cluster token is made from what is restored and the peer URLs, so that no old member that
      starts somewhere is let into the new cluster, and calls on several machines agree.

      --bump keeps revisions from running backwards for clients: N adds N revisions; auto goes
      1,000,000,000 beyond the highest revision that POINT and the --evidence prove (data directories
      or db files of the lost cluster), or just beyond it if the logs of all its voters are there;
      none leaves the revision where the snapshot has it. --evidence alone means --bump auto.
      From a REPO it is auto unless given: 1,000,000,000 beyond the highest revision known there, or
      50,000 for each second since that was written if that is more.

      --plan prints what would be done and what the new cluster may stumble over, and writes nothing.

      members.yaml:
        token: production-2                  # optional
        members:
          - name: m1
            peerURLs: [http://10.0.0.1:2380]
            dir: /var/lib/etcd

      Exit codes: 0 restored; 2 wrong usage; 3 the snapshot is damaged, or was restored all the same
      with --accept-damage; 4 a target is taken, the log of a directory holds more than its db or is
      not there, or --bump auto lacks evidence; 5 not found.
      """;

  private final Disk disk;

  private RestoreVerb(Disk disk) {
    this.disk = disk;
  }

  static Command command() {
    return new Command(
        "restore",
        "POINT --members MEMBERS --output-dir DIR",
        "Builds all members of a new cluster from a snapshot",
        DETAILS + "\n" + RepositoryPoint.DETAILS,
        RepositoryPoint.flags(
            Flag.string("members", "", "members.yaml, or `name=url,...`").required(),
            Flag.string("output-dir", ".", "where members without a dir of their own go"),
            Flag.string(
                "token", "", "cluster token (default that of the file, or made from the content)"),
            Flag.string("bump", "none", "how far revisions move up: `auto|N|none`"),
            Flag.strings("evidence", "", "what --bump auto looks at, besides POINT"),
            Flag.strings(
                "wal-dir",
                "",
                "where the logs are of the directories among POINT and --evidence that have none in"
                    + " them, in order"),
            Flag.string("format", "", "make db and log fit etcd `3.4|3.5|3.6|3.7`"),
            Flag.onOff("skip-hash-check", "accept a file without a digest, such as a copied db"),
            Flag.onOff(
                "accept-damage",
                "restore what is left of a snapshot whose rows are damaged or missing"),
            Flag.onOff("plan", "say what would be done, write nothing")),
        new Command.Body.Leaf(ArgumentCount.exactly(1), UnpackingDisk.through(RestoreVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Optional<RepositoryPoint.Name> name = RepositoryPoint.findName(call, 0);
    if (name.isPresent()) {
      return fromRepository(call, format, name.get());
    }
    RestoreSource source = RestoreSource.of(disk, call, call.pathArgument(0));
    return restore(
        call,
        format,
        plan(call, source.file(), proof(call, source.isDirectory())).withBump(bump(call, source)),
        Optional.empty());
  }

  private ExitCode fromRepository(Invocation call, WriteOut format, RepositoryPoint.Name name)
      throws IOException {
    // Mistakes are told before gigabytes are fetched.
    new Restore(disk, Progress.NONE).requireFree(plan(call, Path.of("point"), Proof.DIGEST));
    Optional<Bump> given = givenBump(call, call.isGiven("bump") ? call.text("bump") : "auto");
    try (RepositoryPoint point =
        RepositoryPoint.build(
            call,
            name,
            given.equals(Optional.of(new Bump.None()))
                ? PointRequest.Shape.AS_IT_WAS
                : PointRequest.Shape.COMPACTED,
            call.isOn("accept-damage")
                ? PointRequest.Dissent.ACCEPTED
                : PointRequest.Dissent.REFUSED)) {
      RestoreSource source = RestoreSource.of(disk, call, point.built().file());
      RestorePlan plan = plan(call, source.file(), proof(call, false));
      Restore.requireRoom(plan, point.built().contents().status().sizeBytes());
      ArchiveRestore archive = new ArchiveRestore(point.catalog(), point.built());
      Bump bump = given.isPresent() ? given.get() : autoBump(call, source, archive, plan);
      return point.exitCode(restore(call, format, archive.with(plan, bump), Optional.of(point)));
    }
  }

  private Bump autoBump(
      Invocation call, RestoreSource source, ArchiveRestore archive, RestorePlan plan)
      throws IOException {
    long surviving =
        call.isGiven("evidence")
            ? RevisionCeiling.of(disk, source.file(), source.members(), source.evidence()).proven()
            : 0;
    AutoBump bump = archive.bump(plan, surviving, Instant.now());
    call.terminal().err().println("bump: to revision " + bump.revision() + ": " + bump.reason());
    if (plan.naming() == RestorePlan.Naming.GIVEN && plan.placements().size() > 1) {
      call.terminal()
          .err()
          .println(
              "warning: start all members from this one call: another may bump differently under the same token");
    }
    return new Bump.To(bump.revision());
  }

  /// The members stand, so a store that can only be read fails nothing.
  private static void record(Invocation call, RepositoryPoint point, RestoreReport report) {
    try {
      new ArchiveRestore(point.catalog(), point.built())
          .record(report.plan().cluster().id(), report.revision(), Instant.now());
    } catch (Fault | IOException failure) {
      call.terminal()
          .err()
          .println(
              "warning: the restore was not recorded, so backups of the new cluster will count as another history: "
                  + Failures.message(failure));
    }
  }

  private ExitCode restore(
      Invocation call, WriteOut format, RestorePlan plan, Optional<RepositoryPoint> point)
      throws IOException {
    RestorePrinter printer = new RestorePrinter(call.terminal().out(), format, point);
    RevisionWarning warning = new RevisionWarning(plan.bump(), RevisionWarning.Words.FIREWEED);
    if (call.isOn("plan")) {
      RestorePreview preview = new Restore(disk, Progress.NONE).preview(plan);
      printer.print(preview);
      warning.tell(preview.keyspace(), call.terminal().err());
      return code(preview.remarks());
    }
    RestoreOutcome outcome;
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      outcome =
          new Restore(disk, progress).execute(plan, point.map(from -> from.built().examination()));
    }
    RestoreReport report = requireRestored(plan, outcome);
    point.ifPresent(from -> record(call, from, report));
    warning.tell(report.keyspace(), call.terminal().err());
    printer.print(report);
    return code(report.remarks());
  }

  private static ExitCode code(List<Remark> remarks) {
    return remarks.stream().anyMatch(remark -> remark.kind() == Remark.Kind.DAMAGED)
        ? ExitCode.DAMAGED
        : ExitCode.DONE;
  }

  private static RestoreReport requireRestored(RestorePlan plan, RestoreOutcome outcome) {
    return switch (outcome) {
      case RestoreOutcome.Restored(RestoreReport report) -> report;
      case RestoreOutcome.DigestMissing missing -> throw missing.refusal(plan.source());
      case RestoreOutcome.DigestMismatch mismatch -> throw mismatch.refusal(plan.source());
    };
  }

  private static Proof proof(Invocation call, boolean isDirectory) {
    return call.isOn("accept-damage")
        ? Proof.PAGES
        : call.isOn("skip-hash-check") || isDirectory ? Proof.STRUCTURE : Proof.DIGEST;
  }

  private RestorePlan plan(Invocation call, Path source, Proof proof) throws IOException {
    RestorePlan plan = placed(call, source, proof);
    if (call.text("format").isEmpty()) {
      return plan;
    }
    return plan.fitting(
        EtcdRelease.find(call.text("format"))
            .orElseThrow(() -> usage("--format", "3.4, 3.5, 3.6 or 3.7", call.text("format"))));
  }

  /// What the members are called and where they listen was typed: a mistake there is wrong usage.
  private RestorePlan placed(Invocation call, Path source, Proof proof) throws IOException {
    Path outputDir = call.pathFlag("output-dir");
    switch (disk.kind(outputDir)) {
      case ABSENT, DIRECTORY -> {}
      case REGULAR, SPECIAL ->
          throw new RefusedException(
              "--output-dir expected a directory, or a name not in use, found the file "
                  + outputDir,
              "name another directory; nothing is ever replaced");
    }
    try {
      return RestorePlan.ofAll(source, members(call), outputDir, proof);
    } catch (RefusedException contradiction) {
      String hint = contradiction.hint().map(text -> "\nhint: " + text).orElse("");
      throw new CommandFailure(ExitCode.USAGE, contradiction.getMessage() + hint);
    }
  }

  private static MembersFile members(Invocation call) throws IOException {
    MembersFile members = listedMembers(call);
    return call.text("token").isEmpty() ? members : members.withToken(call.text("token"));
  }

  /// {@return what `--members` says}
  static MembersFile listedMembers(Invocation call) throws IOException {
    String text = call.text("members");
    MembersFile members;
    if (text.contains("=")) {
      members = MembersFile.ofPairs(text);
    } else if (text.isEmpty() || !Files.isRegularFile(call.pathFlag("members"))) {
      throw usage("--members", "a YAML file or name=url pairs", "'" + text + "'");
    } else {
      members =
          MembersFile.ofYaml(
              HumanText.decode(Files.readAllBytes(call.pathFlag("members")), text), text);
    }
    return members;
  }

  private Bump bump(Invocation call, RestoreSource source) throws IOException {
    boolean hasEvidence = call.isGiven("evidence");
    Optional<Bump> given =
        givenBump(call, hasEvidence && !call.isGiven("bump") ? "auto" : call.text("bump"));
    if (given.isPresent()) {
      return given.get();
    }
    if (!hasEvidence && source.members().isEmpty()) {
      throw new RefusedException(
          "--bump auto expected evidence of the lost cluster, found only the snapshot itself",
          "name what is left of its data directories with --evidence; if nothing is left:"
              + " --bump "
              + RevisionCeiling.MARGIN);
    }
    RevisionCeiling ceiling =
        RevisionCeiling.of(disk, source.file(), source.members(), source.evidence());
    call.terminal().err().println("bump: " + ceiling.told());
    if (hasEvidence && ceiling.later().isPresent()) {
      call.terminal()
          .err()
          .println(
              "warning: "
                  + ceiling.later().get()
                  + " goes further than what is restored; to get later writes too:"
                  + " fireweed salvage DIR... --output FILE");
    }
    return new Bump.To(ceiling.target());
  }

  /// {@return the bump that a word says; nothing for auto}
  private static Optional<Bump> givenBump(Invocation call, String word) {
    if (call.isGiven("evidence") && !word.equals("auto")) {
      throw usage("--evidence", "--bump auto, which looks at it", "--bump " + word);
    }
    try {
      return switch (word) {
        case "auto" -> Optional.empty();
        case "none" -> Optional.of(new Bump.None());
        default -> Optional.of(new Bump.By(Long.parseLong(word)));
      };
    } catch (IllegalArgumentException notCount) {
      throw usage("--bump", "auto, none or a number from 1", word);
    }
  }

  private static CommandFailure usage(String flag, String expected, String found) {
    return new CommandFailure(ExitCode.USAGE, flag + " expected " + expected + ", found " + found);
  }
}
