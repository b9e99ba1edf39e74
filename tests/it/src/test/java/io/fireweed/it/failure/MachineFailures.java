package io.fireweed.it.failure;

import io.fireweed.fixtures.Eventually;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.durability.LoopDisk;
import io.fireweed.it.durability.Tracer;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Disks, clocks, links and power.
final class MachineFailures {
  private static final Duration TROUBLE = Duration.ofSeconds(3);
  private static final Duration SLOW_FORCE = Duration.ofMillis(1500);
  private static final Duration FORCE_BEFORE_CUT = Duration.ofMillis(200);
  private static final int LOST_PERCENT = 30;

  private enum Trouble {
    SLOW_DISK,
    FULL_DISK,
    CLOCK,
    LOST_PACKETS,
    DELAYED_PACKETS
  }

  private MachineFailures() {}

  /// A slow disk and a clock strike a member of ours, the leader if that is one. The rest strikes a
  /// follower: what ends a leader or cuts it off has rows of its own.
  static void oneSuffers(Round round) throws Exception {
    Site site = round.site();
    List<Member> all = round.begin();
    Trouble trouble = Trouble.values()[round.number() % Trouble.values().length];
    Member victim =
        trouble == Trouble.SLOW_DISK || trouble == Trouble.CLOCK
            ? all.stream().filter(one -> one.kind() == Kind.OURS).findFirst().orElseThrow()
            : all.getLast();
    List<Member> others = site.without(List.of(victim));
    try (var _ = round.undisturbed(others);
        var _ = new LeaseHolder(round, others, false);
        var _ = strike(round, trouble, victim)) {
      round.last(TROUBLE);
      round.awaitWrites(others);
    }
  }

  /// {@return what ends the trouble}
  private static AutoCloseable strike(Round round, Trouble trouble, Member victim)
      throws IOException {
    Site site = round.site();
    return switch (trouble) {
      case SLOW_DISK -> slow(site, victim, SLOW_FORCE);
      case FULL_DISK -> fill(round, victim);
      case CLOCK -> {
        jump(site, victim, Duration.ofDays(round.number() % 2 == 0 ? 1 : -1));
        yield () -> jump(site, victim, Duration.ZERO);
      }
      case LOST_PACKETS -> {
        site.bothWays(
            List.of(victim),
            site.without(List.of(victim)),
            (one, other) -> one.lose(other, LOST_PERCENT));
        yield site::heal;
      }
      case DELAYED_PACKETS -> site.host(victim).delay();
    };
  }

  private static Tracer slow(Site site, Member member, Duration force) {
    return Tracer.attach(
        member.running().pid(),
        "fdatasync",
        "delay_enter=" + force.toMillis() * 1000,
        site.folder());
  }

  /// Fills the disk, and writes until the member has noticed. It may end; then it is started again.
  private static AutoCloseable fill(Round round, Member victim) {
    Path filler = victim.directory().resolve("filler");
    LogWords said = LogWords.fromNow(victim);
    Host.shell("fallocate -l 1G '%s' || :; cat /dev/zero >>'%<s' || :".formatted(filler));
    Client client = round.client(round.site().without(List.of(victim)).getFirst());
    Eventually.within(
        Member.PATIENCE,
        victim::lastWords,
        () -> {
          client.put("ballast", "x".repeat(8192));
          return said.count("o space left on device") > 0;
        });
    return () -> {
      Files.delete(filler);
      Eventually.within(
          Member.PATIENCE,
          victim::lastWords,
          () -> {
            if (!victim.isRunning()) {
              victim.restart();
            }
            return round.client(victim).put("ballast", "") > 0;
          });
    };
  }

  /// Returns when the member tells the others that time.
  private static void jump(Site site, Member member, Duration ahead) throws IOException {
    site.setClock(member, ahead);
    HttpRequest probe =
        HttpRequest.newBuilder(URI.create(member.place().peerUrl() + "/raft/probing")).build();
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      Eventually.within(
          Member.PATIENCE,
          () -> "a clock that is ahead by " + ahead,
          () -> {
            String answer = http.send(probe, HttpResponse.BodyHandlers.ofString()).body();
            Instant told = Instant.parse(answer.replaceAll("(?s).*\"Now\":\"([^\"]+)\".*", "$1"));
            return Duration.between(Instant.now().plus(ahead), told).toHours() == 0;
          });
    }
  }

  /// The disks are slow before, so that whatever is acknowledged too early is not on them.
  static void powerCut(Round round) {
    List<Member> all = round.begin();
    List<Tracer> slow = all.stream().map(one -> slow(round.site(), one, FORCE_BEFORE_CUT)).toList();
    try {
      round.awaitWrites(all);
      round.site().disks().forEach(LoopDisk::cutPower);
    } finally {
      slow.forEach(Tracer::close);
    }
    all.forEach(Member::kill);
    round.site().disks().forEach(LoopDisk::mountAgain);
    all.forEach(Member::restart);
  }
}
