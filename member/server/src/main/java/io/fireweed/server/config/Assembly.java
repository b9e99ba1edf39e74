package io.fireweed.server.config;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.text.RawWords;
import io.fireweed.net.PortUrl;
import io.fireweed.server.config.BackendTuning.Freelist;
import io.fireweed.server.config.BackendTuning.Fsync;
import io.fireweed.server.config.Security.TlsVersion;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Makes records of settings that were read one by one.
final class Assembly {
  /// Where settings come from: flags unset some defaults that a file keeps.
  enum Source {
    FLAGS,
    FILE
  }

  private static final Duration BATCH_INTERVAL = Duration.ofMillis(100);
  private static final int BATCH_LIMIT = 10_000;
  private static final Duration SHORTEST_RAFT_TIMEOUT = Duration.ofSeconds(5);

  private final Settings settings;
  private final Source source;

  Assembly(Settings settings, Source source) {
    this.settings = settings;
    this.source = source;
  }

  MemberConfig config() {
    LogSettings logging = new LogAssembly(settings).settings();
    Urls urls = urls();
    return new MemberConfig(
        settings.text("name"),
        directories(),
        urls,
        bootstrap(urls),
        raft(),
        backend(),
        limits(),
        security(),
        new TokenAuth(
            settings.text("auth-token"),
            settings.count("bcrypt-cost"),
            Duration.ofSeconds(settings.count("auth-token-ttl"))),
        compaction(),
        new IntegrityChecks(
            settings.span("corrupt-check-time"), settings.span("compact-hash-check-time")),
        telemetry(),
        logging,
        gates());
  }

  private Directories directories() {
    Path data = directory(settings.ifAny("data-dir").orElse(settings.text("name") + ".etcd"));
    Directories usual = Directories.under(data);
    return settings
        .ifAny("wal-dir")
        .map(wal -> new Directories(data, directory(wal)))
        .orElse(usual);
  }

  /// The first release replaced bytes of a name that are no UTF-8. What it stored there is taken.
  private static Path directory(String name) {
    Path named = RawWords.path(name);
    Path garbled = Path.of(new String(RawWords.bytes(name), StandardCharsets.UTF_8));
    if (named.toAbsolutePath().equals(garbled.toAbsolutePath()) || !Files.exists(garbled)) {
      return named;
    }
    if (Files.exists(named)) {
      throw new BadSettingException(
          "expected one directory of that name, found %s and %s: move one of them away"
              .formatted(named.toUri(), garbled.toUri()));
    }
    return garbled;
  }

  private Urls urls() {
    boolean untold =
        source == Source.FLAGS
            && settings.isSet("listen-client-urls")
            && !settings.isSet("advertise-client-urls");
    return new Urls(
        orInitial("listen-peer-urls"),
        orInitial("listen-client-urls"),
        settings.urls("listen-client-http-urls"),
        settings.urls("listen-metrics-urls"),
        advertisedToPeers(),
        untold ? List.of() : orInitial("advertise-client-urls"));
  }

  private List<PeerUrl> advertisedToPeers() {
    String name = "initial-advertise-peer-urls";
    return InitialCluster.parseUrls(
        settings.ifAny(name).orElseGet(() -> Flags.require(name).initial()));
  }

  /// An empty list of addresses is no list.
  private List<PortUrl> orInitial(String name) {
    List<PortUrl> urls = settings.urls(name);
    return urls.isEmpty() ? UrlText.list(Flags.require(name).initial()) : urls;
  }

  private Bootstrap bootstrap(Urls urls) {
    return new Bootstrap(
        members(urls),
        "existing".equals(settings.text("initial-cluster-state"))
            ? Bootstrap.State.EXISTING
            : Bootstrap.State.NEW,
        settings
            .ifAny("discovery")
            .or(() -> settings.ifAny("discovery-token"))
            .orElse(settings.text("initial-cluster-token")),
        settings.on("strict-reconfig-check"),
        settings.on("force-new-cluster"),
        settings.ifAny(ClusterFlags.VERSION).flatMap(EtcdRelease::find));
  }

  private Bootstrap.Source members(Urls urls) {
    List<String> endpoints = settings.texts("discovery-endpoints");
    if (!endpoints.isEmpty()) {
      return new Bootstrap.Registry(
          settings.text("discovery-token"),
          endpoints,
          settings.span("discovery-dial-timeout"),
          settings.span("discovery-request-timeout"),
          settings.span("discovery-keepalive-time"),
          settings.span("discovery-keepalive-timeout"),
          discoveryAccess());
    }
    if (settings.ifAny("discovery").isPresent()) {
      return new Bootstrap.V2Directory(
          settings.text("discovery"), settings.text("discovery-proxy"));
    }
    Optional<String> domain = settings.ifAny("discovery-srv");
    if (domain.isPresent()) {
      return new Bootstrap.DnsSrv(domain.get(), settings.text("discovery-srv-name"));
    }
    String list = settings.text("initial-cluster");
    String initial = Flags.require("initial-cluster").initial();
    String name = settings.text("name");
    boolean named = !name.equals(Flags.require("name").initial());
    if (list.equals(initial) && named) {
      return new Bootstrap.Listed(
          new InitialCluster(new TreeMap<>(Map.of(name, urls.advertisePeer()))));
    }
    try {
      return new Bootstrap.Listed(InitialCluster.parse(list));
    } catch (RefusedException e) {
      throw new BadSettingException("error setting up initial cluster: " + e.getMessage());
    }
  }

  private Bootstrap.Access discoveryAccess() {
    Optional<Path> certificate = settings.ifAny("discovery-cert").map(RawWords::path);
    Optional<Path> authority = settings.ifAny("discovery-cacert").map(RawWords::path);
    boolean skipVerify = settings.on("discovery-insecure-skip-tls-verify");
    String user = settings.text("discovery-user");
    String password = settings.text("discovery-password");
    int colon = password.isEmpty() ? user.indexOf(':') : -1;
    return new Bootstrap.Access(
        certificate.isPresent()
            || authority.isPresent()
            || skipVerify
            || !settings.on("discovery-insecure-transport"),
        skipVerify,
        certificate,
        settings.ifAny("discovery-key").map(RawWords::path),
        authority,
        colon < 0 ? user : user.substring(0, colon),
        colon < 0 ? password : user.substring(colon + 1));
  }

  private RaftTuning raft() {
    return new RaftTuning(
        settings.millis("heartbeat-interval"),
        settings.millis("election-timeout"),
        settings.on("initial-election-tick-advance"),
        settings.on("pre-vote"),
        settings.longCount("snapshot-count"),
        settings.longCount("snapshot-catchup-entries"),
        settings.count("max-snapshots"),
        settings.count("max-wals"),
        Math.clamp(settings.number("max-learners"), Integer.MIN_VALUE, Integer.MAX_VALUE),
        atLeast("raft-read-timeout", SHORTEST_RAFT_TIMEOUT),
        atLeast("raft-write-timeout", SHORTEST_RAFT_TIMEOUT));
  }

  private Duration atLeast(String name, Duration least) {
    Duration span = settings.span(name);
    return span.compareTo(least) < 0 ? least : span;
  }

  private BackendTuning backend() {
    Duration interval = settings.span("backend-batch-interval");
    long limit = settings.number("backend-batch-limit");
    return new BackendTuning(
        settings.number("quota-backend-bytes"),
        "array".equals(settings.text("backend-bbolt-freelist-type"))
            ? Freelist.ARRAY
            : Freelist.MAP,
        interval.isZero() ? BATCH_INTERVAL : interval,
        limit == 0 ? BATCH_LIMIT : Math.clamp(limit, 1, Integer.MAX_VALUE),
        settings.count("bootstrap-defrag-threshold-megabytes"),
        settings.on("memory-mlock"),
        settings.on("unsafe-no-fsync") ? Fsync.NEVER : Fsync.ALWAYS);
  }

  private CallLimits limits() {
    return new CallLimits(
        settings.count("max-txn-ops"),
        settings.count("max-request-bytes"),
        settings.longCount("max-concurrent-streams"),
        settings.span("grpc-keepalive-min-time"),
        settings.span("grpc-keepalive-interval"),
        settings.span("grpc-keepalive-timeout"),
        settings.on("socket-reuse-port"),
        settings.on("socket-reuse-address"),
        settings.on("enable-grpc-gateway"),
        settings.on("fireweed-read-only"));
  }

  private Security security() {
    return new Security(
        tls("", "auto-tls", "client-cert-allowed-hostname", "client-crl-file"),
        tls("peer-", "peer-auto-tls", "peer-cert-allowed-hostname", "peer-crl-file"),
        cipherSuites(),
        tlsVersion("tls-min-version").orElse(TlsVersion.V1_2),
        tlsVersion("tls-max-version"),
        Math.max(1, settings.count("self-signed-cert-validity")),
        settings.texts("cors"),
        hosts(settings.texts("host-whitelist")));
  }

  /// A script with a variable that is not set lists no host: then none may call, not all.
  private static List<String> hosts(List<String> listed) {
    return listed.isEmpty() ? List.of("") : listed;
  }

  /// TLS 1.3 alone has no choice of suites; the rules say so, whatever the names are.
  private List<String> cipherSuites() {
    List<String> names = settings.texts("cipher-suites");
    return "TLS1.3".equals(settings.text("tls-min-version")) ? names : CipherSuites.standard(names);
  }

  private TlsSettings tls(String prefix, String auto, String hosts, String revoked) {
    boolean peer = !prefix.isEmpty();
    return new TlsSettings(
        path(prefix + "cert-file"),
        path(prefix + "key-file"),
        path(prefix + "client-cert-file"),
        path(prefix + "client-key-file"),
        path(prefix + "trusted-ca-file"),
        path(revoked),
        settings.on(prefix + "client-cert-auth"),
        settings.on(auto),
        settings.texts(hosts),
        peer ? settings.texts("peer-cert-allowed-cn") : List.of(),
        peer && settings.on("peer-skip-client-san-verification"));
  }

  private Optional<Path> path(String name) {
    return settings.ifAny(name).map(RawWords::path);
  }

  private Optional<TlsVersion> tlsVersion(String name) {
    return switch (settings.text(name)) {
      case "" -> Optional.empty();
      case "TLS1.2" -> Optional.of(TlsVersion.V1_2);
      case "TLS1.3" -> Optional.of(TlsVersion.V1_3);
      default ->
          throw new BadSettingException(
              "unexpected TLS version \""
                  + settings.text(name)
                  + "\" (must be one of: TLS1.2, TLS1.3)");
    };
  }

  private Compaction compaction() {
    return new Compaction(
        Retentions.parse(
            settings.text("auto-compaction-mode"), settings.text("auto-compaction-retention")),
        Math.clamp(settings.number("compaction-batch-limit"), 0, Integer.MAX_VALUE),
        settings.span("compaction-sleep-interval"));
  }

  private Telemetry telemetry() {
    return new Telemetry(
        settings.on("enable-pprof"),
        "extensive".equals(settings.text("metrics"))
            ? Telemetry.Metrics.EXTENSIVE
            : Telemetry.Metrics.BASIC,
        settings.span("warning-apply-duration"),
        settings.span("warning-unary-request-duration"),
        settings.span("watch-progress-notify-interval"),
        new Telemetry.Tracing(
            settings.on("enable-distributed-tracing"),
            settings.text("distributed-tracing-address"),
            settings.text("distributed-tracing-service-name"),
            settings.text("distributed-tracing-instance-id"),
            Math.clamp(
                settings.number("distributed-tracing-sampling-rate"),
                Integer.MIN_VALUE,
                Integer.MAX_VALUE)));
  }

  private FeatureGates gates() {
    return OldNames.apply(settings, GateText.parse(settings.text("feature-gates")));
  }
}
