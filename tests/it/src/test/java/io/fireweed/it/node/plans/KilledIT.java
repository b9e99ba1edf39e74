package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The process on the only machine that survived is killed at a system call that changes a file,
/// each time in a new cluster. Every other time its machine loses power with it.
///
/// `-Dnode.kills=N` takes so many calls at even distances; a large number takes all. `strace`
/// counts by name and thread, so a kill may come a little earlier or later than it was aimed.
@Tag("recovery")
@Tag("gate")
public class KilledIT extends Scenarios {

  private static final String CALLS =
      "/^(openat|mkdir|p?write|copy_file_range|sendfile|ftruncate|fallocate|f(data)?sync|rename|(un)?link|rmdir|[fl]?ch(own|mod))";
  private static final Pattern LINE = Pattern.compile("(\\d+) +(\\w+)\\((.*)");

  private record Aim(String call, int ordinal, String arguments) {
    boolean changesALastingFile() {
      return arguments.matches(".*~/(repo|box1/disk).*")
          && (!arguments.contains(".fireweed-point-") || arguments.contains("fireweed-new"))
          && !arguments.contains("ENOENT")
          && (!call.equals("openat") || arguments.contains("O_CREAT"));
    }
  }

  @Test
  @Tag("release")
  @org.junit.jupiter.api.Timeout(value = 3, unit = TimeUnit.HOURS)
  void killedAtASystemCallItGoesOn() throws Exception {
    Assumptions.assumeTrue(
        Site.succeeds("strace -f --seccomp-bpf -o /dev/null true"),
        "strace is not installed, or not allowed here");
    play(CALLS, Integer.MAX_VALUE, _ -> {});
    site.all().forEach(Box::kill);
    List<Aim> aims = seen().stream().filter(Aim::changesALastingFile).toList();
    int count = Math.min(aims.size(), Integer.getInteger("node.kills", TestTier.rounds(4, 16)));
    List<Callable<Boolean>> rounds =
        IntStream.range(0, count)
            .<Callable<Boolean>>mapToObj(
                i -> () -> playElsewhere(i, aims.get((2 * i + 1) * aims.size() / (2 * count))))
            .toList();
    int hitCount = 0;
    try (ExecutorService players =
        Executors.newFixedThreadPool(Integer.getInteger("node.jobs", 2))) {
      for (Future<Boolean> round : players.invokeAll(rounds)) {
        hitCount += round.get() ? 1 : 0;
      }
    }
    IO.println("KilledIT: %d calls, %d aimed at, %d kills".formatted(aims.size(), count, hitCount));
    assertThat(hitCount).isGreaterThan(count / 2);
  }

  private boolean playElsewhere(int number, Aim aim) throws IOException {
    KilledIT round = new KilledIT();
    Path folder = site.folder.resolve("round" + number);
    try {
      round.on(new Site(folder, site.kind, site.form));
      boolean isKilled =
          round.play(aim.call, aim.ordinal, number % 2 == 0 ? Box::cutPower : _ -> {});
      IO.println(
          "KilledIT: "
              + (isKilled ? "went on after " + round.seen().getLast() : "never came to " + aim));
      return isKilled;
    } catch (AssertionError broken) {
      IO.println("KilledIT: FAILED at " + aim + ": " + broken);
      throw broken;
    } finally {
      round.end();
      new LocalDisk().deleteTree(folder);
    }
  }

  /// {@return the calls that have begun so far}
  private List<Aim> seen() throws IOException {
    Map<String, Integer> counts = new HashMap<>();
    return Files.readAllLines(site.folder.resolve("calls")).stream()
        .map(LINE::matcher)
        .filter(Matcher::matches)
        .map(call ->
            new Aim(
                call.group(2),
                counts.merge(call.group(1) + call.group(2), 1, Integer::sum),
                call.group(3).replace(site.folder.toString(), "~")))
        .toList();
  }

  /// Holds the process at the entry of a call, and kills it there: the quick way of tracing
  /// delivers no signal. {@return whether it came that far}
  private boolean play(String names, int ordinal, Consumer<Box> withIt) throws IOException {
    m1.keepWalApart();
    // The member is not to be traced, so the test starts it when asked.
    m1.launcher = "test -z \"$TRACED\" || exec touch asked; " + m1.enter();
    loseAllButTheFirst();
    site.awaitStaleBackup();
    Path log = Files.createFile(site.folder.resolve("calls"));
    List<String> tracer =
        new ArrayList<>(
            List.of(
                "strace",
                "-fyqq",
                "--seccomp-bpf",
                "-E",
                "TRACED=1",
                "-o",
                log.toString(),
                "-e",
                "trace=" + names));
    if (ordinal < Integer.MAX_VALUE) {
      tracer.addAll(List.of("-e", "inject=" + names + ":delay_enter=1000s:when=" + ordinal));
    }
    Call traced = m1.process(tracer, "node recover");
    AtomicLong readBytes = new AtomicLong();
    AtomicBoolean isHeld = new AtomicBoolean();
    Eventually.Condition isOver =
        () -> {
          if (Files.exists(m1.home.resolve("asked")) && m1.findPid().isEmpty()) {
            m1.start();
          }
          long size = Files.size(log);
          if (ordinal < Integer.MAX_VALUE && readBytes.getAndSet(size) != size) {
            isHeld.set(seen().stream().anyMatch(call -> call.ordinal == ordinal));
          }
          return isHeld.get() || traced.hasEnded();
        };
    Eventually.within(
        Site.PATIENCE,
        traced::toString,
        () -> isOver.holds() || traced.text().contains("waiting for"));
    List<Call> calls = new ArrayList<>(List.of(m2.node("recover"), m3.node("recover")));
    Eventually.within(Site.PATIENCE, site::lastWords, isOver);
    boolean isKilled = isHeld.get();
    if (isKilled) {
      traced.abandon();
      withIt.accept(m1);
      // As at a boot.
      if (m1.node("guard").exitCode() == 0) {
        m1.start();
      }
      Call again = m1.node("recover");
      // Killed when all was done, it finds a cluster that lives.
      calls.add(
          again.exitCode() == 4
                  && site.plan().has(Step.IN, "m1")
                  && again.text().contains("fireweed node join")
              ? m1.node("join")
              : again);
    } else {
      traced.ends(0);
    }
    site.finish(calls, 0);
    site.requireRecovered();
    m1.fireweed("verify " + site.repository).ends(0);
    return isKilled;
  }
}
