package io.fireweed.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// The process on the only machine that survived is killed at a system call that changes a file,
/// each time in a new cluster. Every other time its machine loses power with it.
///
/// `-Dnode.kills=N` takes so many calls at even distances; a large number takes all. `strace`
/// counts by name and thread, so a kill may come a little earlier or later than it was aimed.
class KilledIT extends Scenarios {
  private static final int KILLED = 137;
  private static final String CALLS =
      "/^(openat|mkdir|p?write|copy_file_range|sendfile|ftruncate|fallocate|f(data)?sync|rename|(un)?link|rmdir|[fl]?ch(own|mod))";
  private static final Pattern LINE = Pattern.compile("(\\d+) +(\\w+)\\((.*)");

  private record Aim(String call, int ordinal, String arguments) {}

  @Slow
  @org.junit.jupiter.api.Timeout(value = 3, unit = TimeUnit.HOURS)
  void killedAtASystemCallItGoesOn() throws IOException {
    Assumptions.assumeTrue(
        Site.succeeds("strace -f -o /dev/null true"),
        "strace is not installed, or not allowed here");
    Path log = site.folder.resolve("calls");
    play(List.of("-y", "-o", log.toString(), "-e", "trace=" + CALLS), _ -> {});
    List<Aim> aims = aims(log);
    int count = Math.min(aims.size(), Integer.getInteger("node.kills", 30));
    int hitCount = 0;
    for (int i = 0; i < count; i++) {
      Aim aim = aims.get((2 * i + 1) * aims.size() / (2 * count));
      anew();
      IO.println("KilledIT: " + aim);
      hitCount +=
          play(
                  List.of(
                      "-o",
                      "/dev/null",
                      "-e",
                      "trace=" + aim.call,
                      "-e",
                      "inject=" + aim.call + ":signal=KILL:when=" + aim.ordinal),
                  i % 2 == 0 ? Box::cutPower : _ -> {})
              ? 1
              : 0;
    }
    IO.println("KilledIT: %d calls, %d aimed at, %d kills".formatted(aims.size(), count, hitCount));
    assertThat(hitCount).isGreaterThan(count / 2);
  }

  private List<Aim> aims(Path log) throws IOException {
    Map<String, Integer> counts = new HashMap<>();
    List<Aim> aims = new ArrayList<>();
    for (String line : Files.readAllLines(log)) {
      Matcher call = LINE.matcher(line);
      if (call.matches()) {
        int ordinal = counts.merge(call.group(1) + call.group(2), 1, Integer::sum);
        boolean isLasting =
            line.contains(m1.data.getParent().toString()) || line.contains(site.store().toString());
        if (isLasting
            && !line.contains("ENOENT")
            && (!call.group(2).equals("openat") || line.contains("O_CREAT"))) {
          aims.add(
              new Aim(call.group(2), ordinal, call.group(3).replace(site.folder.toString(), "")));
        }
      }
    }
    return aims;
  }

  /// {@return whether the process was killed}
  private boolean play(List<String> options, Consumer<Box> withIt) throws IOException {
    m1.keepWalApart();
    loseAllButTheFirst();
    site.awaitStaleBackup();
    Call traced =
        m1.process(
            Stream.concat(Stream.of("strace", "-f", "-qq", "-b", "execve"), options.stream())
                .toList(),
            "node recover");
    Eventually.within(
        Site.PATIENCE,
        traced::toString,
        () -> traced.hasEnded() || traced.text().contains("waiting for"));
    List<Call> calls =
        new ArrayList<>(List.of(m2.fireweed("node recover"), m3.fireweed("node recover")));
    boolean isKilled = traced.exitCode() == KILLED;
    if (isKilled) {
      withIt.accept(m1);
      // As at a boot.
      if (m1.fireweed("node guard").exitCode() == 0) {
        m1.start();
      }
      Call again = m1.fireweed("node recover");
      // Killed when all was done, it finds a cluster that lives.
      calls.add(
          again.exitCode() == 4
                  && site.plan().has(Step.IN, "m1")
                  && again.text().contains("fireweed node join")
              ? m1.fireweed("node join")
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
