package io.fireweed.it.node.site;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.api.rpc.AuthUserDeleteRequest;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.MemberRemoveRequest;
import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.RangeQuery;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.PrintedHint;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.durability.LoopDisk;
import io.fireweed.it.failure.Host;
import io.fireweed.it.served.Ask;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Assumptions;

/// One machine. Its etcd keeps the flags of its first day. Tests change its fields between calls.
public final class Box {
  /// What a member logs when the leader has sent it all the data.
  public static final String SNAPSHOT_WORDS = "applying snapshot";

  private static final long DISK_BYTES = 1L << 30;
  private static final String SHORT_ELECTIONS = "--heartbeat-interval 50 --election-timeout 500";
  private static final Duration CALL_LIMIT = Duration.ofSeconds(3);

  public final String name;
  public final Path home;
  public final String clientUrl;
  public final String peerUrl;
  public Path data;
  public Optional<Path> wal = Optional.empty();
  public Kind kind;
  public String configuredName;
  public String id;
  public String cluster = "prod";
  public Optional<Path> configuredData = Optional.empty();

  /// Its `--initial-cluster` and its `cluster.endpoints`, if not those that were added with it.
  public Optional<List<Box>> founding = Optional.empty();

  public Optional<List<Box>> listed = Optional.empty();

  /// Where it listens for peers, if not where they look for it.
  public Optional<String> peerListen = Optional.empty();

  /// More of the part `member:`, each setting with a comma before it.
  public String memberSettings = "";

  /// More settings of this machine alone, each a line.
  public String settings = "";

  /// More of `member.start`, which its script passes over.
  public String startWords = "";

  /// The words before etcd's.
  public String launcher = "";

  public Optional<String> otherRepository = Optional.empty();

  /// False after a reinstallation. The test then keeps its own settings under another name.
  public boolean hasConfiguration = true;

  private final Site site;
  private final Optional<Host> host;
  private final List<LoopDisk> disks = new ArrayList<>();
  private final List<Call> calls = new CopyOnWriteArrayList<>();

  public Box(Site site, String name, Path home) throws IOException {
    this.site = site;
    this.name = name;
    this.configuredName = name;
    this.home = home;
    this.id = String.valueOf(home.getFileName());
    this.kind = site.kind;
    this.data = Files.createDirectories(home.resolve("disk")).resolve("data");
    if (site.form == Site.Form.MACHINES) {
      mount(data.getParent(), DISK_BYTES);
    }
    host = site.form == Site.Form.MACHINES ? Optional.of(new Host()) : Optional.empty();
    clientUrl = host.map(one -> one.place(name).clientUrl()).orElseGet(Box::freeUrl);
    peerUrl = host.map(one -> one.place(name).peerUrl()).orElseGet(Box::freeUrl);
  }

  private static String freeUrl() {
    return "http://127.0.0.1:" + FreePorts.one();
  }

  public void mount(Path at, long sizeBytes) throws IOException {
    disks.add(LoopDisk.assume(LoopDisk.Kind.EXT4_HARDLY_EVER, at, sizeBytes));
  }

  public void keepWalApart() {
    wal = Optional.of(data.resolveSibling("log"));
  }

  public Path walDir() {
    return wal.orElse(data.resolve("member/wal"));
  }

  public Path db() {
    return data.resolve("member/snap/db");
  }

  /// {@return the words before a command that is to run here}
  public String enter() {
    return host.map(Host::enter).orElse("");
  }

  public Host host() {
    return host.orElseThrow();
  }

  /// Writes the scripts that stand for a service manager. {@return the configuration}
  public synchronized Path configure() {
    file(
        "start",
        """
        cd '%s'; exec 9>running; flock -n 9 || exit 0
        # Many members share the processors: none is to spin for work, or to collect garbage early.
        export GOMAXPROCS=1 GOGC=400
        %s %s '%s' --name %s --data-dir '%s' %s --pre-vote --logger zap \\
          --listen-client-urls %s --advertise-client-urls %<s \\
          --listen-peer-urls %s --initial-advertise-peer-urls %s \\
          --initial-cluster %s %s %s >>etcd.log 2>&1 &
        echo $! >pid
        """
            .formatted(
                home,
                enter(),
                launcher,
                kind.programs().etcd(),
                name,
                data,
                wal.map(path -> "--wal-dir '" + path + "'").orElse(""),
                site.url(clientUrl),
                site.url(peerListen.orElse(peerUrl)),
                site.url(peerUrl),
                site.initialCluster(this),
                site.form == Site.Form.LOOPBACK ? SHORT_ELECTIONS : "",
                site.etcdFlags));
    file(
        "stop",
        """
        cd '%s'; flock -n running true || kill -9 $(cat pid)
        flock -w 60 running rm -f pid
        """
            .formatted(home));
    return file(
        hasConfiguration ? "fireweed.yaml" : "lost.yaml",
        """
        %s
        machine-id: %s
        cluster: {name: %s, endpoints: [%s]%s}
        backup: {every: %s, work-dir: work%s}
        member: {name: %s, data-dir: '%s', stop: 'sh "%s/stop"', start: 'sh "%<s/start"%s'%s%s}
        %s
        """
            .formatted(
                site.second
                    .map(other -> "repositories: ['" + site.repository + "', '" + other + "']")
                    .orElse("repository: '" + otherRepository.orElse(site.repository) + "'"),
                id,
                cluster,
                site.endpoints(this),
                site.clusterSettings,
                site.every,
                site.backupSettings,
                configuredName,
                configuredData.orElse(data),
                home,
                startWords,
                wal.map(path -> ", wal-dir: '" + path + "'").orElse(""),
                memberSettings,
                site.settings + "\n" + settings));
  }

  private Path file(String fileName, String text) {
    try {
      // An agent reads a file again that was written to.
      if (Files.exists(home.resolve(fileName))
          && Files.readString(home.resolve(fileName)).equals(text)) {
        return home.resolve(fileName);
      }
      return Files.move(
          Files.writeString(home.resolve("next"), text),
          home.resolve(fileName),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Settings settings() throws IOException {
    return KubeadmSettings.read(configure(), environment());
  }

  private Map<String, String> environment() {
    return Unencrypted.and(Map.of("TMPDIR", home.toString(), "PATH", System.getenv("PATH")));
  }

  /// Begins `fireweed node`, in the form of the site.
  public Call node(String words) {
    return onMachine("node " + words);
  }

  /// Begins `fireweed` where it has this machine's address.
  public Call onMachine(String words) {
    return host.isPresent() ? process(List.of(), words) : fireweed(words);
  }

  /// Begins `fireweed` inside this process.
  public Call fireweed(String words) {
    if (words.startsWith("restore ")) {
      site.clock.catchUp();
    }
    return call(words, Call.inside(configured(words), environment(), site.clock));
  }

  private Call call(String words, Call.Work work) {
    boolean isPlainRecovery =
        words.startsWith("node recover") && !words.matches(".* (--history|--plan|-c) .*");
    Call call =
        site.callOnOwnClock(
            name + ": " + words, isPlainRecovery ? NewestPoint.around(site, this, work) : work);
    calls.add(call);
    return call;
  }

  boolean ran(Call call) {
    return calls.contains(call);
  }

  /// Starts its agent inside this process.
  public RunningAgent agent() throws IOException {
    return new RunningAgent(configure(), Map.of(), site.clock);
  }

  /// Starts `fireweed run` as a process.
  public LoggedProcess agentProcess() {
    site.clock.returnToRealTime();
    return RunningAgent.process(configure(), Map.of());
  }

  /// Begins the first command with those words that a call has printed, as it was printed.
  public Call follow(Call call, String words) {
    return follow(call, words, Map.of());
  }

  /// @param typed what the operator puts in the place of some words
  public Call follow(Call call, String words, Map<String, String> typed) {
    PrintedHint hint =
        PrintedHint.in(call.text()).stream()
            .filter(one -> one.words().containsAll(List.of(words.split(" "))))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no hint with " + words + " from " + call));
    return type(hint, typed);
  }

  /// Begins a printed command here, whichever machine has printed it.
  public Call type(PrintedHint hint, Map<String, String> typed) {
    return call(
        hint.text(),
        Call.inside(
            hint.words().stream().map(word -> typed.getOrDefault(word, word)).toList(),
            environment(),
            site.clock));
  }

  /// Begins `fireweed` with a clock that is off, as by `-3h`.
  public Call withClock(String error, String words) {
    String library = "/usr/lib/*/faketime/libfaketimeMT.so.1";
    Assumptions.assumeTrue(Site.succeeds("ls " + library), "libfaketime is not installed");
    return process(
        List.of(
            "env",
            "LD_PRELOAD=" + Site.run("sh", "-c", "ls " + library).strip(),
            "FAKETIME=" + error,
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
            "NO_FAKE_STAT=1"),
        words);
  }

  public Call process(List<String> before, String words) {
    return process(before, Fireweed.class, words);
  }

  public Call process(List<String> before, Class<?> main, String words) {
    site.clock.returnToRealTime();
    List<String> command = new ArrayList<>();
    host.ifPresent(one -> command.addAll(List.of(one.enter().split(" "))));
    command.addAll(before);
    command.addAll(OwnJvm.command());
    command.addAll(
        List.of(
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-cp",
            OwnJvm.classPath(),
            main.getName()));
    command.addAll(configured(words));
    return call(words, Call.process(command, environment()));
  }

  private List<String> configured(String words) {
    return List.of(
        (words.startsWith("salvage") || words.contains(" -c ")
                ? words
                : words + " -c " + configure().resolveSibling("fireweed.yaml"))
            .split(" "));
  }

  public void start() {
    site.clock.catchUp();
    Site.run("sh", configure().resolveSibling("start"));
  }

  public void kill() {
    Site.run("sh", configure().resolveSibling("stop"));
  }

  /// {@return the process of its member, if that runs}
  public Optional<Long> findPid() {
    try {
      return ProcessHandle.of(Long.parseLong(Files.readString(home.resolve("pid")).strip()))
          .filter(process -> process.info().command().isPresent())
          .map(ProcessHandle::pid);
    } catch (IOException | NumberFormatException none) {
      return Optional.empty();
    }
  }

  public void signal(String signal) {
    Site.run("sh", "-c", "kill -" + signal + " " + findPid().orElseThrow());
  }

  /// Without a disk of its own, only the member dies.
  public void cutPower() {
    disks.forEach(LoopDisk::cutPower);
    kill();
    disks.forEach(LoopDisk::mountAgain);
  }

  public void wipe() {
    kill();
    Site.run("find", data.getParent(), "-mindepth", "1", "-delete");
  }

  /// {@return the old directories beside the data directory}
  public List<Path> kept() throws IOException {
    return new LocalDisk()
        .list(data.getParent()).stream()
            .filter(path -> path.toString().contains("data.before-"))
            .toList();
  }

  public String log() {
    try {
      return Files.readString(home.resolve("etcd.log"));
    } catch (IOException none) {
      return "";
    }
  }

  public Endpoint endpoint() {
    return Endpoint.parse(site.url(clientUrl));
  }

  public <T> T askOnce(Function<EtcdClient, T> question) throws IOException {
    return askOnce(question, CALL_LIMIT);
  }

  private <T> T askOnce(Function<EtcdClient, T> question, Duration limit) throws IOException {
    try (EtcdClient all =
            EtcdClient.open(settings().clusters().getFirst().client().withCallLimit(limit));
        EtcdClient own = all.to(List.of(endpoint()))) {
      return question.apply(own);
    }
  }

  /// Asks its member until it answers. Later calls get more time, which a busy machine needs.
  public <T> T ask(Function<EtcdClient, T> question) {
    List<T> answers = new ArrayList<>();
    long began = System.nanoTime();
    Eventually.within(
        Site.PATIENCE,
        () -> "an answer of " + name + site.lastWords(),
        () ->
            answers.add(askOnce(question, CALL_LIMIT.plusNanos((System.nanoTime() - began) / 3))));
    return answers.getFirst();
  }

  /// {@return the header of a linearizable read}
  public ResponseHeader header() {
    return ask(client -> client.range(Ask.range("any").build()).getHeader());
  }

  /// Has its member remove another from the cluster, unless an earlier try has.
  public void removeMember(long id) {
    ask(client ->
        client.members().stream().noneMatch(member -> member.getID() == id)
            || client
                .ask(Rpc.MEMBER_REMOVE, MemberRemoveRequest.newBuilder().setID(id).build())
                .hasHeader());
  }

  public void put(String... keys) {
    for (String key : keys) {
      ask(client -> client.put(Bytes.ofUtf8(key), Bytes.ofUtf8("v")));
      site.finalKeys.notePut(key, "v");
    }
  }

  /// The cluster at the end must lack that key, unless it is written again.
  public void delete(String key) {
    ask(client -> client.delete(Bytes.ofUtf8(key)));
    site.acknowledged.remove(key);
    site.finalKeys.forgetPuts(key::equals);
  }

  /// Runs the `etcdctl` of its release.
  public ProgramRun etcdctl(String words) {
    return kind.programs().etcdctl(List.of((words + " --endpoints " + clientUrl).split(" ")));
  }

  /// Runs the `etcdutl` of its release, or `etcdctl` before 3.5. It must succeed.
  public void etcdutl(String words) {
    kind.programs().offlineTool(List.of(words.split(" "))).requireSuccess();
  }

  public void addUser(String user) {
    change(
        Rpc.USER_ADD,
        AuthUserAddRequest.newBuilder().setName(user).setPassword("x").build(),
        EtcdError.USER_ALREADY_EXISTS);
  }

  public void deleteUser(String user) {
    change(
        Rpc.USER_DELETE,
        AuthUserDeleteRequest.newBuilder().setName(user).build(),
        EtcdError.USER_NOT_FOUND);
  }

  /// @param ifDone the answer if an earlier try has timed out, but was applied
  private <Q, A> void change(Rpc<Q, A> rpc, Q request, EtcdError ifDone) {
    ask(client -> {
      try {
        return Optional.of(client.ask(rpc, request));
      } catch (Fault failure) {
        if (!CallWords.isAbout(failure, ifDone)) {
          throw failure;
        }
        return Optional.<A>empty();
      }
    });
  }

  /// With another entry, the logs note that all before it are committed.
  public void noteCommitted() {
    ask(client -> client.grantLease(0, Duration.ofHours(1)));
  }

  /// Waits until its db file has the current revision. etcd commits the db only every 100 ms.
  public void awaitWritesInDb() {
    long revision = header().getRevision();
    Eventually.within(
        Site.PATIENCE,
        () -> "revision " + revision + " in the db of " + name,
        () -> lastRevisionInDb() >= revision);
  }

  private long lastRevisionInDb() throws IOException {
    Path copy = home.resolve("db-copy");
    Files.copy(db(), copy, StandardCopyOption.REPLACE_EXISTING);
    try (DbFile file = DbFile.open(new LocalDisk(), copy);
        ReadTx tx = file.read()) {
      Cursor keys = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor();
      return keys.last()
          ? RevisionKey.decode(keys.key(), new Origin(copy.toString(), 0)).revision().main()
          : 0;
    }
  }

  /// Up to its revision.
  public void compact() {
    long revision = header().getRevision();
    change(
        Rpc.COMPACT,
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
        EtcdError.COMPACTED);
  }

  /// Takes and frees a lock, which adds two revisions each time and leaves no key.
  public void lockAndUnlock(int count) {
    for (int i = 0; i < count; i++) {
      put("lock");
      delete("lock");
    }
  }

  /// Starts its member as a cluster of one.
  public void force() {
    String flags = site.etcdFlags;
    site.etcdFlags = "--force-new-cluster";
    start();
    header();
    site.etcdFlags = flags;
  }

  /// {@return a copy of the directory of its stopped member, on another disk}
  public Path image(String word) {
    Site.run("cp", "-a", data, home.resolve(word));
    return home.resolve(word);
  }

  /// Wipes it, and gives it that directory.
  public void putBack(Path directory) {
    wipe();
    Site.run("mv", directory, data);
  }

  public Map<String, String> keys() {
    return ask(Box::readKeys);
  }

  /// {@return its keys, unless its member is silent, a learner, or without a leader}
  Optional<Map<String, String>> findKeys() {
    return ask(client -> votesUnderALeader() ? Optional.of(readKeys(client)) : Optional.empty());
  }

  private boolean votesUnderALeader() {
    try {
      StatusResponse status = askOnce(client -> client.status(endpoint()));
      return status.getLeader() != 0 && !status.getIsLearner();
    } catch (Fault | IOException silent) {
      return false;
    }
  }

  private static Map<String, String> readKeys(EtcdClient client) {
    Map<String, String> keys = new TreeMap<>();
    client.read(
        RangeQuery.everything(),
        row -> keys.put(row.getKey().toStringUtf8(), row.getValue().toStringUtf8()));
    return keys;
  }

  public void close() throws IOException {
    if (Files.exists(home.resolve("stop"))) {
      Site.run("sh", home.resolve("stop"));
    }
    host.ifPresent(Host::close);
    while (!disks.isEmpty()) {
      disks.removeLast().close();
    }
  }
}
