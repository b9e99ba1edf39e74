package io.fireweed.testkit.members;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.host.Progress;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.cluster.Placement;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.Restore;
import io.fireweed.restore.cluster.RestoreOutcome;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.server.state.Upkeep.DbImage;
import io.fireweed.testkit.members.Exhibit.Harm;
import io.fireweed.testkit.members.SalvageCall.Answer;
import io.fireweed.testkit.members.SalvageJudge.Reason;
import io.fireweed.testkit.members.VirtualDisk.Honesty;
import io.fireweed.testkit.members.WholeClients.Load;
import io.fireweed.testkit.members.WholeCluster.Beginning;
import io.fireweed.testkit.sim.Digest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;

/// Whole members live, crash and lose things; then salvage says what it can prove, and is held
/// against what really happened.
///
/// 1. A cluster takes writes and changes its members until everything stops. Copies and snapshots
///    are made on the way. There may be a second life: wiped and made again with the same names, or
///    restored from a snapshot, or one member alone with a forced new cluster.
/// 2. [Mishaps] befall the directories, and some are lost.
/// 3. Salvage runs on the rest, and [SalvageJudge] decides.
public final class SalvageTrial {
  /// About how long a life lasts, if nothing else is said.
  public static final long DEFAULT_MICROS = 1_500_000;

  private static final int DB_BYTES = 1 << 20;
  private static final int LOG_ROOM = 8 << 10;
  private static final long PATIENCE_SECONDS = 60;
  private static final long BEGINNING_NANOS = 4_000_000_000L;
  private static final Load LOAD = new Load(6, 40_000_000);
  private static final long CHANGE_NANOS = 400_000_000;
  private static final Path RESULT = Path.of("/result.db");

  /// How a trial ended.
  ///
  /// @param digest equal only if the same happened in both
  /// @param kind what it came to, in a few words that many trials share
  /// @param story what happened, one line each
  /// @param isFailure whether salvage did what it must not
  public record Verdict(long digest, String kind, List<String> story, boolean isFailure) {
    public Verdict {
      story = List.copyOf(story);
    }
  }

  /// The members themselves did what they must not, so there is nothing to salvage.
  private static final class MembersFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String kind;

    MembersFailed(String life, Throwable cause) {
      super("life %s: %s at %s".formatted(life, cause, cause.getStackTrace()[0]), cause);
      this.kind = "members: " + cause.getClass().getSimpleName();
    }
  }

  private final SplittableRandom random;
  private final long micros;
  private final VirtualDisk disk = new VirtualDisk(Honesty.HONEST, DB_BYTES);
  private final List<String> story = new ArrayList<>();
  private final List<Exhibit> leftovers = new ArrayList<>();
  private final List<Saved> saved = new ArrayList<>();
  private final List<ClusterLife> newest = new ArrayList<>();
  private boolean isTouched;

  private SalvageTrial(long seed, long micros) {
    this.random = new SplittableRandom(seed);
    this.micros = micros;
  }

  /// Runs one seed. {@return what it came to, the same in every call}
  ///
  /// @param micros virtual time of each life
  public static Verdict run(long seed, long micros) {
    SalvageTrial trial = new SalvageTrial(seed, micros);
    try {
      return trial.run();
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  private Verdict run() throws IOException {
    try {
      return judged();
    } catch (MembersFailed failure) {
      return failed(failure.kind, String.valueOf(failure.getMessage()));
    }
  }

  private Verdict judged() throws IOException {
    NewCluster founders = Beginning.founders(List.of(1, 2, 3, 3, 3, 3, 5).get(random.nextInt(7)));
    ClusterLife first = live("A", founders, new KeyModel(), new CommittedLog(), 0, _ -> newDisk());
    newest.add(first);
    switch (random.nextInt(10)) {
      case 0, 1 -> again(founders);
      case 2, 3 -> {
        restore("R", founders);
        if (random.nextInt(3) == 0) {
          restore("S", founders);
        }
      }
      case 4 -> force(founders);
      default -> {}
    }
    List<Exhibit> given = damage(finalExhibits());
    return salvage(given);
  }

  private static VirtualDisk newDisk() {
    return new VirtualDisk(Honesty.HONEST, DB_BYTES);
  }

  private void tell(String line) {
    story.add(line);
  }

  private ClusterLife live(
      String name,
      NewCluster founders,
      KeyModel base,
      CommittedLog committed,
      long forced,
      LongFunction<VirtualDisk> disks)
      throws IOException {
    Beginning beginning = new Beginning(founders, name, LOAD, CHANGE_NANOS, committed, forced);
    WholeCluster cluster = new WholeCluster(random.split(), beginning, disks);
    List<Exhibit.Copy> copies = new ArrayList<>();
    Map<Path, byte[]> snapshots = new TreeMap<>();
    long end = micros * 1000 / 4 + random.nextLong(micros * 1000);
    try {
      cluster.begin();
      cluster.hurry();
      while (cluster.clients().newest() == 0 && cluster.time().nowNanos() < BEGINNING_NANOS) {
        cluster.runUntil(cluster.time().nowNanos() + BEGINNING_NANOS / 100);
      }
      if (random.nextInt(3) == 0) {
        cluster.time().after(random.nextLong(end), () -> copy(name, cluster, copies));
      }
      if (random.nextInt(2) == 0) {
        cluster.time().after(random.nextLong(end), () -> save(name, cluster, snapshots));
      }
      cluster.runUntil(cluster.time().nowNanos() + end);
      cluster.end();
    } catch (AssertionError | RuntimeException failure) {
      throw new MembersFailed(name, failure);
    }
    ClusterLife life = new ClusterLife(name, cluster, base);
    copies.forEach(copy -> leftovers.add(new Exhibit(copy.path(), copy.member(), life, Harm.NONE)));
    for (Map.Entry<Path, byte[]> snapshot : snapshots.entrySet()) {
      disk.put(snapshot.getKey(), snapshot.getValue());
      StoredKeys.find(disk, snapshot.getKey())
          .ifPresent(keys -> saved.add(new Saved(snapshot.getKey(), life, keys)));
    }
    tell(
        "life %s of %d members: revision %d acknowledged, voters %s, %s"
            .formatted(
                name,
                cluster.members().size(),
                life.told(),
                life.committed().votersAfter(Long.MAX_VALUE).voters(),
                cluster.counts()));
    return life;
  }

  private void copy(String life, WholeCluster cluster, List<Exhibit.Copy> copies) {
    WholeMember member = cluster.any();
    Path path = Path.of("/m%d.copy%s".formatted(member.id(), life));
    disk.copyFrom(member.disk(), member.places().dataDir(), path);
    copies.add(new Exhibit.Copy(path, member.id()));
    tell(
        "life %s: m%d is copied to %s at revision %d"
            .formatted(life, member.id(), path, cluster.clients().newest()));
  }

  private void save(String life, WholeCluster cluster, Map<Path, byte[]> snapshots) {
    WholeMember member = cluster.any();
    if (member.life().isEmpty()) {
      return;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DbImage image = member.life().get().state().image()) {
      image.copyTo(part -> bytes.writeBytes(part.toArray(ValueLayout.JAVA_BYTE)));
    } catch (IOException | UnavailableException diskFailed) {
      return;
    }
    bytes.writeBytes(Sha256Trailer.digest().digest(bytes.toByteArray()));
    Path path = Path.of("/saved%s.db".formatted(life));
    snapshots.put(path, bytes.toByteArray());
    tell(
        "life %s: %s is saved from m%d at revision %d"
            .formatted(life, path, member.id(), member.life().get().state().revision()));
  }

  /// The cluster is wiped and made again with the same names, URLs and token.
  private void again(NewCluster founders) throws IOException {
    setAside();
    newest.clear();
    newest.add(live("B", founders, new KeyModel(), new CommittedLog(), 0, _ -> newDisk()));
  }

  /// The directories stay beside those of the next life.
  private void setAside() {
    ClusterLife life = newest.getLast();
    for (WholeMember member : life.cluster().members()) {
      Path path = Path.of("/m%d.old%s".formatted(member.id(), life));
      disk.copyFrom(member.disk(), member.places().dataDir(), path);
      leftovers.add(new Exhibit(path, member.id(), life, Harm.NONE));
    }
  }

  /// The cluster is restored from a snapshot, on the same addresses.
  private void restore(String name, NewCluster founders) throws IOException {
    if (saved.isEmpty()) {
      return;
    }
    Saved source = saved.getLast();
    VirtualDisk site = newDisk();
    Path snapshot = Path.of("/snapshot.db");
    site.put(snapshot, disk.bytes(source.path()));
    List<Placement> placements = new ArrayList<>();
    for (NewMember member : founders.members()) {
      placements.add(new Placement(member, MemberDir.of(Path.of("/m" + member.id().value()))));
    }
    RestorePlan plan =
        new RestorePlan(
            snapshot,
            founders,
            placements,
            Proof.DIGEST,
            new Bump.None(),
            EtcdRelease.V3_7,
            Optional.empty());
    if (!(new Restore(site, Progress.NONE).execute(plan) instanceof RestoreOutcome.Restored)) {
      throw new AssertionError("a snapshot that a member saved was not restored");
    }
    for (Path file : site.filesBelow(Path.of("/"))) {
      if (file.toString().endsWith(".wal")) {
        site.trim(file, LOG_ROOM); // Else most of the time goes into 64 MB of zeros.
      }
    }
    setAside();
    KeyModel base = source.life().at(source.content().index()).inherited();
    CommittedLog committed = new CommittedLog();
    List<Long> ids = founders.members().stream().map(member -> member.id().value()).toList();
    committed.decided(ids.size(), ConfState.ofVoters(ids));
    tell("restored from %s, on the same addresses".formatted(source.path()));
    newest.clear();
    newest.add(
        live(
            name,
            founders,
            base,
            committed,
            0,
            id -> {
              VirtualDisk own = newDisk();
              Path place = Path.of("/m" + id);
              own.copyFrom(site, place, place);
              return own;
            }));
  }

  /// One member alone makes a new cluster of itself; the others lie there as they were.
  private void force(NewCluster founders) throws IOException {
    ClusterLife before = newest.getLast();
    List<WholeMember> members = List.copyOf(before.cluster().members());
    WholeMember member = members.get(random.nextInt(members.size()));
    HeldLog log = before.logs().getOrDefault(member.id(), HeldLog.NONE);
    boolean isVoter =
        before.committed().votersAfter(log.committed()).voters().contains(member.id())
            && before.committed().votersAfter(log.last()).voters().contains(member.id());
    if (!isVoter) {
      return;
    }
    tell("m%d is started with --force-new-cluster".formatted(member.id()));
    newest.add(
        live(
            "F",
            founders,
            before.base(),
            before.committed().copy(),
            member.id(),
            _ -> {
              VirtualDisk own = newDisk();
              Path place = member.places().dataDir();
              own.copyFrom(member.disk(), place, place);
              return own;
            }));
  }

  /// {@return the directories as the last crash left them}
  private List<Exhibit> finalExhibits() {
    Map<Long, Exhibit> last = new TreeMap<>();
    for (ClusterLife life : newest) {
      for (WholeMember member : life.cluster().members()) {
        Path place = member.places().dataDir();
        disk.deleteTree(place);
        disk.copyFrom(member.disk(), place, place);
        last.put(member.id(), new Exhibit(place, member.id(), life, Harm.NONE));
      }
    }
    return new ArrayList<>(last.values());
  }

  /// Decides which directories are given, in what order, and what has happened to them.
  private List<Exhibit> damage(List<Exhibit> all) throws IOException {
    List<Exhibit> given = new ArrayList<>(all);
    while (given.size() > 1 && random.nextInt(3) == 0) {
      tell(given.remove(random.nextInt(given.size())) + " is lost");
    }
    Mishaps mishaps = new Mishaps(disk, random, this::tell);
    if (random.nextInt(4) == 0) {
      tell("all dbs are lost");
      given.forEach(mishaps::loseDb);
      isTouched = true;
    }
    for (int left = random.nextInt(4); left > 0; left--) {
      isTouched = true;
      int at = random.nextInt(given.size());
      Exhibit victim = given.get(at);
      Exhibit other = given.get(random.nextInt(given.size()));
      switch (random.nextInt(16)) {
        case 0 -> mishaps.loseDb(victim);
        case 1 -> mishaps.tearDb(victim);
        case 2 -> mishaps.swapDbs(victim, other);
        case 3 -> mishaps.loseFirstSegment(victim);
        case 4 -> mishaps.loseRaftSnapshots(victim);
        case 5, 6, 7, 8, 9 -> mix(given, victim, mishaps);
        default -> given.set(at, harmLog(victim, mishaps));
      }
    }
    return given;
  }

  /// At most once, for nobody could say what is seen of one harm behind another.
  private Exhibit harmLog(Exhibit victim, Mishaps mishaps) throws IOException {
    if (victim.harm() != Harm.NONE) {
      return victim;
    }
    return switch (random.nextInt(7)) {
      case 0 -> mishaps.loseLog(victim);
      case 1 -> mishaps.cut(victim);
      case 2 -> mishaps.tearLog(victim);
      case 3 -> mishaps.loseLastSegment(victim);
      default -> mishaps.loseLastBlocks(victim);
    };
  }

  /// An older directory of any life comes into play.
  private void mix(List<Exhibit> given, Exhibit victim, Mishaps mishaps) throws IOException {
    if (leftovers.isEmpty()) {
      return;
    }
    Exhibit older = leftovers.get(random.nextInt(leftovers.size()));
    int draw = random.nextInt(4);
    if (given.contains(older)) {
      return;
    }
    if (draw == 0) {
      mishaps.copyDb(older, victim);
    } else if (draw == 1 && older.member() == victim.member()) {
      given.set(given.indexOf(victim), older);
      tell("%s is given in place of %s".formatted(older, victim));
    } else if (draw == 2) {
      given.set(given.indexOf(victim), mishaps.copyLog(older, victim));
    } else {
      given.add(random.nextInt(given.size() + 1), older);
      tell(older + " is given beside the others");
    }
  }

  private Verdict salvage(List<Exhibit> given) throws IOException {
    Optional<Saved> from =
        saved.isEmpty() || random.nextInt(3) > 0
            ? Optional.empty()
            : Optional.of(saved.get(random.nextInt(saved.size())));
    SalvageJudge judge = new SalvageJudge(disk, newest, given);
    judge.given().forEach(read -> tell(read.describe()));
    SalvageCall call =
        new SalvageCall(
            given.stream().map(Exhibit::path).toList(), from.map(Saved::path), UncommittedTail.ASK);
    Verdict verdict = judge(judge, call, from);
    if (!verdict.isFailure() && verdict.kind().equals(REFUSED)) {
      UncommittedTail tail = random.nextBoolean() ? UncommittedTail.KEEP : UncommittedTail.DROP;
      verdict = judge(judge, new SalvageCall(call.directories(), call.from(), tail), from);
    }
    return verdict;
  }

  private static final String REFUSED = "refused";

  private Verdict judge(SalvageJudge judge, SalvageCall call, Optional<Saved> from)
      throws IOException {
    tell(
        "salvage %s%s --uncommitted %s"
            .formatted(
                String.join(" ", call.directories().stream().map(Path::toString).toList()),
                call.from().map(path -> " --from " + path).orElse(""),
                call.uncommitted()));
    Answer answer;
    try {
      answer = inTime(call);
    } catch (TimeoutException endless) {
      return failed("endless", "no answer within %d s".formatted(PATIENCE_SECONDS));
    } catch (ExecutionException crash) {
      Throwable cause = Optional.ofNullable(crash.getCause()).orElse(crash);
      StackTraceElement at = cause.getStackTrace()[0];
      return failed("crash", "%s at %s".formatted(cause, at));
    }
    boolean mustBeProven = !isTouched && from.isEmpty() && judge.mustBeProven();
    return switch (answer) {
      case Answer.Refused(String why) -> {
        tell("refused: " + why);
        yield mustBeProven
            ? failed("refused needlessly", "a quorum is here as the crash left it")
            : passed(REFUSED);
      }
      case Answer.Unproven(List<String> why) -> {
        why.forEach(loss -> tell("unproven: " + loss));
        yield mustBeProven
            ? failed("unproven needlessly", "a quorum is here as the crash left it")
            : passed("unproven");
      }
      case Answer.Proven() -> proven(judge, from, mustBeProven);
    };
  }

  private Verdict proven(SalvageJudge judge, Optional<Saved> from, boolean mustBeProven)
      throws IOException {
    StoredKeys result = StoredKeys.find(disk, RESULT).orElseThrow();
    tell("proven, up to revision " + result.revision());
    Optional<String> wrong = judge.wrong(result);
    if (wrong.isEmpty()) {
      return passed(mustBeProven ? "proven, as promised" : "proven");
    }
    tell("the result " + wrong.get());
    List<Reason> doubts = judge.doubts(result, from);
    if (doubts.isEmpty()) {
      return passed("proven wrongly, which the files cannot show");
    }
    doubts.forEach(doubt -> tell("the files show " + doubt));
    return failed("falsely proven: " + doubts.getFirst().doubt(), "the files show it");
  }

  private Answer inTime(SalvageCall call) throws TimeoutException, ExecutionException {
    FutureTask<Answer> task = new FutureTask<>(() -> call.run(disk, RESULT));
    Thread.ofPlatform().daemon().name("salvage").start(task);
    try {
      return task.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(stopped);
    }
  }

  private Verdict passed(String kind) {
    return new Verdict(digest(), kind, story, false);
  }

  private Verdict failed(String kind, String why) {
    tell(why);
    return new Verdict(digest(), kind, story, true);
  }

  private long digest() {
    Digest digest = new Digest();
    story.forEach(line -> digest.add(line.hashCode()));
    return digest.value();
  }
}
