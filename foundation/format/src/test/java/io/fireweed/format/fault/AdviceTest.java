package io.fireweed.format.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("formats")
class AdviceTest {
  static Stream<Advice> stored() {
    return Stream.of(
        Advice.NONE,
        Advice.of("copy it from the kit that fireweed init printed"),
        Advice.toRun("fireweed recover cancel REPO").and("; then try again"),
        Advice.of("on each machine: ")
            .runAnywhere("fireweed node recover")
            .and(". Then here: ")
            .run("fireweed node join"),
        Advice.of("try: ").run("fireweed salvage 'it'\\''s; here' a.db DIR... --output FILE"),
        Advice.of("or see ").run("fireweed verify REPO").and(" for more"),
        Advice.of("as root: ").runAgainWith("sudo").and("; or not"),
        Advice.of("see: ").run("etcdctl user list --endpoints a:1,b:2").and("\nhint: wait"),
        Advice.of("look: ").and(inPod("fireweed ls /data")).and(". Then: ").and(inPod("rm /a")),
        Advice.of("the newest point is ").point("REPO@latest"));
  }

  private static Advice inPod(String call) {
    String launcher = "kubectl exec -n shop etcd-2 -c fireweed -- ";
    return new Advice(List.of(new Advice.Command(launcher, call, Advice.Machine.THIS)));
  }

  @ParameterizedTest
  @MethodSource("stored")
  void storedTextIsReadBackAsTheSameAdvice(Advice advice) {
    assertThat(StoredAdvice.read(advice.text())).isEqualTo(advice);
  }

  @ParameterizedTest
  @MethodSource("stored")
  void truncatedTextKeepsEveryCharacter(Advice advice) {
    for (int length = 0; length < advice.text().length(); length++) {
      String text = advice.text().substring(0, length);
      assertThat(StoredAdvice.read(text).text()).isEqualTo(text);
    }
  }

  @Test
  void aVeryLongStoredCommandIsRead() {
    String command = "fireweed ls " + "a".repeat(100_000) + " b".repeat(100_000);
    assertThat(StoredAdvice.read(command)).isEqualTo(Advice.toRun(command));
  }

  @Test
  void linesKeepTheirCommands() {
    List<Advice> lines = List.of(Advice.of("see: ").run("fireweed usage REPO"), Advice.of("wait"));
    assertThat(Advice.join("\n      ", lines).lines()).isEqualTo(lines);
    assertThat(Advice.NONE.lines()).isEmpty();
  }
}
