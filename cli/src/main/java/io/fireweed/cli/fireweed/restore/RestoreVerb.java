package io.fireweed.cli.fireweed.restore;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.BackFlags;
import io.fireweed.cli.fireweed.flags.BumpFlag;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.PointQuality;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.RevisionWarning;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.SmallFiles;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.text.HumanText;
import io.fireweed.format.text.RawWords;
import io.fireweed.host.Progress;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.cluster.MembersFile;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.Remark;
import io.fireweed.restore.cluster.Restore;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.cluster.RestorePreview;
import io.fireweed.restore.cluster.RestoreReport;
import io.fireweed.restore.folder.FetchedFile;
import io.fireweed.restore.point.LaterWrites;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.point.PointRestore;
import io.fireweed.restore.point.RestoreSource;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// `fireweed restore POINT --members M --output-dir DIR`.
public final class RestoreVerb implements Action {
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
      From a file it is 1,000,000,000 unless given, or a multiple of that if the configured cluster,
      its directories or its repository show that an earlier restore has gone that far.
      From a REPO it is auto unless given: 1,000,000,000 beyond the highest revision known there, or
      50,000 for each second since that was written if that is more.

      An earlier point of a REPO loses its stale locks, and needs --users if users or roles have
      changed since.
      --dry-run prints what would be done and what could trouble the new cluster, and writes nothing.

      members.yaml:
        token: production-2                  # optional
        members:
          - name: m1
            peerURLs: [http://10.0.0.1:2380]
            dir: /var/lib/etcd

      Exit codes: 0 restored; 2 wrong usage; 3 the snapshot is damaged, or was restored all the same
      with --accept-damage, or a file or @latest was restored and later writes are in reach; 4 a target is
      taken, the log of a directory holds more than its db or is not there, --users, --bump or
      --drop-stale-locks is needed, or --bump auto lacks evidence; 5 not found.
      """;

  private final Disk disk;

  private RestoreVerb(Disk disk) {
    this.disk = disk;
  }

  public static Command command() {
    return new Command(
        "restore",
        "POINT --members MEMBERS --output-dir DIR",
        "Builds the data directories of a new cluster from a backup",
        DETAILS + "\n" + PointFlags.DETAILS,
        PointFlags.flags(
            Flag.strings("members", "", "members.yaml, or `name=url,...`").required(),
            Flag.string("output-dir", ".", "where members without a dir of their own go"),
            Flag.string(
                "token", "", "cluster token (default that of the file, or made from the content)"),
            BumpFlag.flag(),
            Flag.strings(
                "evidence",
                "",
                "old data directories or db files, for --bump auto and to check for later writes"),
            Flag.strings(
                "wal-dir",
                "",
                "the separate WAL directories of POINT and --evidence, in that order"),
            Flag.string("format", "", "fit the data to this etcd `release`, such as 3.5"),
            Flag.onOff("skip-hash-check", "accept a file without a digest, such as a copied db"),
            Flag.onOff(
                "accept-damage",
                "restore what is left of a snapshot whose rows are damaged or missing"),
            BackFlags.locksFlag(),
            BackFlags.usersFlag(),
            DryRunFlag.flag()),
        new Command.Body.Leaf(ArgumentCount.exactly(1), PointFlags.unpacking(RestoreVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    PointOpener opener = PointFlags.opener(disk, call);
    Optional<PointName.Stored> name = PointFlags.findStored(call, 0);
    if (name.isEmpty()) {
      return run(call, format, prepare(call, opener, call.pathArgument(0)));
    }
    return switch (name.get()) {
      case PointName.InRepository saved -> run(call, format, prepare(call, opener, saved));
      case PointName.InFolder kept -> {
        // A place that is taken is told before the download.
        new Restore(disk, Progress.NONE)
            .requireFree(plan(call, Path.of("point"), proof(call, false)));
        try (FetchedFile fetched = opener.fetch(kept.requireWhole())) {
          yield PointQuality.exitCodeOfFolder(
              Optional.of(fetched.taken()),
              run(call, format, prepare(call, opener, fetched.file())));
        }
      }
    };
  }

  private static ExitCode run(Invocation call, WriteOut format, PointRestore restore)
      throws IOException {
    try (restore) {
      RestorePrinter printer =
          new RestorePrinter(call.terminal().out(), format, restore.built(), call.clock());
      RevisionWarning warning =
          new RevisionWarning(restore.plan().bump(), RevisionWarning.Words.FIREWEED);
      if (DryRunFlag.isOn(call)) {
        RestorePreview preview = restore.preview();
        printer.print(preview, restore.passesOverBackups());
        warning.tell(preview.keyspace(), call.terminal().err());
        return code(restore, preview.remarks());
      }
      RestoreReport report =
          restore.execute((source, made) ->
              AlternateRepository.recordBehindCopy(
                  call,
                  PointFlags.findInRepository(call, 0).orElseThrow().location(),
                  source,
                  made));
      warning.tell(report.keyspace(), call.terminal().err());
      printer.print(report);
      return code(restore, report.remarks());
    }
  }

  private PointRestore prepare(Invocation call, PointOpener opener, PointName.InRepository name)
      throws IOException {
    RestorePlan members = plan(call, Path.of("point"), proof(call, false));
    // A place that is taken is told before a mistake in --bump.
    new Restore(disk, Progress.NONE).requireFree(members);
    Optional<Settings> settings = RepositoryFlags.findSettings(call, name.location());
    Optional<LaterWrites.Search> search = LaterSources.findSearch(call, name, settings);
    Optional<Bump> bump = givenBump(call, BumpFlag.AUTO);
    PointRestore restore =
        PointRestore.of(
            DryRunFlag.isOn(call) ? opener : PointRestore.buildingBeside(opener, members),
            name,
            evidence(call),
            members,
            bump,
            settings.flatMap(found -> found.agent().standby()),
            search,
            BackFlags.options(call, bump));
    Optional<Settings.Member> own =
        settings
            .filter(found -> found.configured().own().isPresent())
            .filter(found ->
                !found.configured().areSeveral()
                    || !found.configured().isTenant(call.text(RepositoryFlags.CLUSTER)))
            .flatMap(Settings::member);
    return own.isPresent() && search.isPresent() && !call.isGiven("evidence")
        ? restore.comparedWith(own.get(), search.get())
        : restore;
  }

  private PointRestore prepare(Invocation call, PointOpener opener, Path given) throws IOException {
    BackFlags.refuseLocks(call, "a point of a repository, which knows what happened later");
    BackFlags.refuseNewestUsers(call);
    RestoreSource source = new RestoreSource(disk, given, evidence(call), opener.listener());
    return PointRestore.of(
        opener,
        source,
        plan(call, source.file(), proof(call, source.isDirectory())),
        givenBump(call, call.isGiven("evidence") ? BumpFlag.AUTO : BumpFlag.FOR_A_FILE),
        LaterSources.knownRevision(call, disk));
  }

  private static RestoreSource.Evidence evidence(Invocation call) {
    return new RestoreSource.Evidence(
        Optional.of(call.list("evidence").stream().map(RawWords::path).toList())
            .filter(_ -> call.isGiven("evidence")),
        call.list("wal-dir"));
  }

  private static ExitCode code(PointRestore restore, List<Remark> remarks) {
    return restore.isBehindEvidence()
            || remarks.stream().anyMatch(remark -> remark.kind() == Remark.Kind.DAMAGED)
        ? ExitCode.DAMAGED
        : PointQuality.exitCode(restore.built(), ExitCode.DONE);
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
        EtcdRelease.findTyped(call.text("format"))
            .orElseThrow(() -> usage("--format", EtcdRelease.CHOICES, call.text("format"))));
  }

  /// What the members are called and where they listen was typed: a mistake there is wrong usage.
  private RestorePlan placed(Invocation call, Path source, Proof proof) throws IOException {
    Path outputDir = call.pathFlag("output-dir");
    switch (disk.kind(outputDir)) {
      case ABSENT, DIRECTORY -> {}
      case REGULAR, SPECIAL ->
          throw new RefusedException(
              "--output-dir " + outputDir + " is a file, not a directory",
              "name another directory; nothing is ever replaced");
    }
    try {
      return RestorePlan.ofAll(source, members(call), outputDir, proof);
    } catch (RefusedException contradiction) {
      Advice hint =
          contradiction.hint().map(text -> Advice.of("\nhint: ").and(text)).orElse(Advice.NONE);
      throw new CommandFailure(ExitCode.USAGE, contradiction.statement().and(hint));
    }
  }

  private static MembersFile members(Invocation call) throws IOException {
    MembersFile members = listedMembers(call);
    return call.text("token").isEmpty() ? members : members.withToken(call.text("token"));
  }

  /// {@return what `--members` says}
  public static MembersFile listedMembers(Invocation call) throws IOException {
    String text = call.text("members");
    MembersFile members;
    if (text.contains("=")) {
      members = MembersFile.ofPairs(text);
    } else if (text.isEmpty() || !Files.isRegularFile(call.pathFlag("members"))) {
      throw usage("--members", "a YAML file or name=url pairs", "'" + text + "'");
    } else {
      members =
          MembersFile.parse(
              HumanText.decode(SmallFiles.read(call.pathFlag("members")), text), text);
    }
    return members;
  }

  /// {@return the bump that the flag says, or else `usual`; nothing for auto}
  private static Optional<Bump> givenBump(Invocation call, Optional<Bump> usual) {
    Optional<Bump> bump = BumpFlag.of(call, usual);
    if (call.isGiven("evidence") && bump.isPresent()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--evidence requires --bump auto, not --bump " + call.text(BumpFlag.NAME));
    }
    return bump;
  }

  private static CommandFailure usage(String flag, String expected, String found) {
    return new CommandFailure(ExitCode.USAGE, flag + " must be " + expected + ", not " + found);
  }
}
