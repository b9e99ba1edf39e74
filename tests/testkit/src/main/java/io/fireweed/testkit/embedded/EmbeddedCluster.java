package io.fireweed.testkit.embedded;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// An etcd of three members in this JVM, for tests of what a program does when one of them fails.
///
/// Members are numbered 0, 1 and 2. Each serves as an [EmbeddedEtcd] does, and starts fail as they
/// do there. As a JUnit extension it lives as long as its field: a class, or one test. Safe for use
/// by threads, whose calls take turns. What waits gives up after three minutes, with an
/// [IllegalStateException].
public class EmbeddedCluster extends TestScoped implements DeclaredExtension {
  private static final int SIZE = 3;
  private static final int QUORUM = 2;
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final List<String> flags;
  private final List<MemberSlot> slots = new ArrayList<>();
  private final Set<String> cutUrls = ConcurrentHashMap.newKeySet();
  private Optional<Path> folder = Optional.empty();

  private interface Step {
    void take() throws IOException, InterruptedException;
  }

  EmbeddedCluster(List<String> flags) {
    this.flags = flags;
  }

  /// {@return a cluster that is not started yet: what `@RegisterExtension` takes}
  ///
  /// @param flags for every member, as for [EmbeddedEtcdBuilder#flags]
  public static EmbeddedCluster of(String... flags) {
    List<String> free = EmbeddedEtcdBuilder.requireFree(flags);
    return hasJUnit() ? JUnitForms.cluster(free) : new EmbeddedCluster(free);
  }

  /// {@return a new, empty cluster whose members all answer}
  ///
  /// @param flags as for [#of]
  public static EmbeddedCluster start(String... flags) {
    EmbeddedCluster cluster = of(flags);
    take(cluster::found);
    return cluster;
  }

  /// {@return where clients reach the members, by number; stopped ones too}
  public synchronized List<URI> endpoints() {
    return IntStream.range(0, SIZE).mapToObj(this::clientUrl).map(URI::create).toList();
  }

  /// {@return where clients reach one member; the same after a restart}
  public synchronized String clientUrl(int member) {
    return slot(member).clientUrl();
  }

  /// {@return a member's data directory, which goes with [#close]}
  public synchronized Path dataDirectory(int member) {
    return slot(member).data();
  }

  /// {@return whether a member runs, cut off or not}
  public synchronized boolean isRunning(int member) {
    return slot(member).isRunning();
  }

  /// {@return the number of the member that leads} Waits for an election.
  ///
  /// @throws IllegalStateException if fewer than two members run and reach each other
  public synchronized int leader() {
    if (connected().size() < QUORUM) {
      throw new IllegalStateException(
          "two members that run and are not cut off expected, found "
              + connected()
              + ": restart or heal another");
    }
    return await("a leader", this::leading, found -> found.size() == 1).getFirst();
  }

  /// Ends a member as SIGTERM does: a leader hands over first. Its directory stays.
  public synchronized void stop(int member) {
    take(slot(member)::stop);
  }

  /// Ends a member as SIGKILL does: nothing more reaches its files or the other members.
  public synchronized void crash(int member) {
    MemberSlot slot = slot(member);
    boolean wasConnected = sever(slot);
    slot.crash();
    if (wasConnected) {
      heal(member);
    }
  }

  /// Stops a member if it runs, and starts it on the same directory and port. Returns when it has
  /// caught up; without waiting, if it is cut off or has nobody to make a majority with.
  public synchronized void restart(int member) {
    stop(member);
    MemberSlot slot = slot(member);
    take(() -> slot.open(memberFlags()));
    if (connected().contains(member) && connected().size() >= QUORUM) {
      awaitReady(slot);
    }
  }

  /// Cuts a member off from the other two, both ways, until [#heal]; clients still reach it.
  /// Returns when it has noticed that it has no leader, after one or two election timeouts.
  public synchronized void cut(int member) {
    MemberSlot slot = slot(member);
    boolean _ = sever(slot);
    // Until then it passes lease renewals to its leader, in requests that name no sender.
    var _ =
        await(
            "member " + member + " without a leader",
            () -> !slot.isRunning() || slot.reports("etcd_server_has_leader 0"),
            Boolean::booleanValue);
  }

  /// Ends a [#cut]. Returns at once; the member catches up by itself.
  public synchronized void heal(int member) {
    cutUrls.remove(slot(member).relay().url());
  }

  /// Stops all members and removes their directories. More calls do nothing.
  @Override
  public synchronized void close() {
    if (!slots.isEmpty()) {
      MemberSlot slot = slots.removeLast();
      try (PeerRelay _ = slot.relay()) {
        slot.stop();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        close();
      }
    }
    cutUrls.clear();
    folder.ifPresent(path -> take(() -> new LocalDisk().deleteTree(path)));
    folder = Optional.empty();
  }

  private synchronized void found() throws IOException, InterruptedException {
    boolean isFounded = false;
    try {
      folder = Optional.of(Files.createTempDirectory("embedded-cluster"));
      for (int member = 0; member < SIZE; member++) {
        slots.add(new MemberSlot("m" + member, folder.get(), PeerRelay.open(cutUrls::contains)));
      }
      for (MemberSlot slot : slots) {
        slot.open(memberFlags());
      }
      slots.forEach(EmbeddedCluster::awaitReady);
      isFounded = true;
    } finally {
      if (!isFounded) {
        close();
      }
    }
  }

  private List<String> memberFlags() {
    String founders = String.join(",", slots.stream().map(MemberSlot::founder).toList());
    return Stream.concat(Stream.of("--initial-cluster=" + founders), flags.stream()).toList();
  }

  private MemberSlot slot(int member) {
    if (member < 0 || member >= SIZE) {
      throw new IllegalArgumentException("member 0, 1 or 2 expected, found " + member);
    }
    if (slots.isEmpty()) {
      throw new IllegalStateException("a cluster that was started expected, found one that is not");
    }
    return slots.get(member);
  }

  /// {@return whether it was not cut off before}
  private boolean sever(MemberSlot slot) {
    boolean isNew = cutUrls.add(slot.relay().url());
    slots.forEach(each -> each.relay().enforce());
    return isNew;
  }

  private List<Integer> connected() {
    return IntStream.range(0, SIZE)
        .filter(member -> isRunning(member) && !cutUrls.contains(slot(member).relay().url()))
        .boxed()
        .toList();
  }

  private List<Integer> leading() {
    return connected().stream()
        .filter(member -> slot(member).reports("etcd_server_is_leader 1"))
        .toList();
  }

  private static void awaitReady(MemberSlot slot) {
    var _ = await("an answer at " + slot.clientUrl(), slot::isReady, Boolean::booleanValue);
  }

  private static <T> T await(String what, Supplier<T> look, Predicate<T> isThere) {
    Retry retry = Retry.every(PAUSE).within(PATIENCE);
    while (!retry.isOver()) {
      T found = look.get();
      if (isThere.test(found)) {
        return found;
      }
      take(() -> Waiting.sleep(retry.nextPause()));
    }
    throw new IllegalStateException(
        what + " expected within " + PATIENCE.toSeconds() + " s: see the members' log");
  }

  private static void take(Step step) {
    try {
      step.take();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(
          new InterruptedIOException("interrupted while waiting for an embedded cluster"));
    }
  }

  @Override
  synchronized void startUnlessStarted() {
    if (slots.isEmpty()) {
      take(this::found);
    }
  }
}
