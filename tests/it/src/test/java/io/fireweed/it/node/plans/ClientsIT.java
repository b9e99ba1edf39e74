package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.Code;
import io.fireweed.host.FireweedRelease;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `clients:` during a recovery. A client is a file that is there while it runs, and each command
/// adds a line to one diary.
@Tag("recovery")
@Tag("gate")
class ClientsIT extends Scenarios {
  private void giveClients(Box... boxes) throws IOException {
    for (Box box : boxes) {
      Files.writeString(box.home.resolve("client"), "");
      box.settings =
          """
          clients:
            stop: cd '%s'; [ ! -e stubborn ] && rm -f client && echo stop >>../diary
            start: cd '%<s'; touch client; echo start >>../diary
          """
              .formatted(box.home);
    }
  }

  private void tellStartsOfMembers() throws IOException {
    Path script =
        Files.writeString(site.folder.resolve("telling"), "echo member >>../diary; exec \"$@\"");
    site.all().forEach(box -> box.launcher = "sh '" + script + "'");
  }

  private List<String> diary() throws IOException {
    return Files.readAllLines(site.folder.resolve("diary"));
  }

  @Test
  void allAreStoppedBeforeAMemberStartsAndStartWhenAllAreIn() throws IOException {
    giveClients(m1, m2, m3);
    site.begin();
    site.lose(m1, m2, m3);
    tellStartsOfMembers();
    Path stubborn = Files.createFile(m3.home.resolve("stubborn"));

    List<Call> calls = new ArrayList<>(List.of(m1.node("recover"), m2.node("recover -w json")));
    m3.node("recover").ends(4, Code.COMMAND_FAILED, "clients.stop");
    calls.forEach(call -> call.says("for the reports of [m3]"));
    Files.delete(stubborn);
    calls.add(m3.node("recover"));

    assertThat(site.finish(calls, 0))
        .contains("clients   started", "\"clients\":{")
        .doesNotContain(Code.OTHER_RELEASE.word());
    assertThat(diary())
        .containsExactly(
            "stop", "stop", "stop", "member", "member", "member", "start", "start", "start");
    site.requireRecovered();
    assertThat(site.plan().findOpeningRelease()).contains(FireweedRelease.name());
  }

  @Test
  @Tag("release")
  void aLateMachineHoldsThemBackUntilItIsLeftOutAndThenStopsItsOwn() throws IOException {
    giveClients(m1, m2, m3);
    site.begin();
    site.lose(m1, m2, m3);
    List<Call> early = List.of(m1.node("recover"), m3.node("recover"));
    early.forEach(call -> call.says("for the reports of [m2]"));
    early.getLast().abandon();
    List<Call> calls = List.of(early.getFirst(), m2.node("recover"));
    calls.forEach(call -> call.says("before the clients start"));
    assertThat(diary()).containsOnly("stop");

    m1.fireweed("recover " + site.repository + " --without m3").ends(0);
    site.finish(calls, 0);
    Files.writeString(m3.home.resolve("client"), "");
    m3.node("join").ends(0, "stopping the clients", "clients   started");
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void theyStayStoppedWhileAnotherClusterServesAtAnEndpoint() throws IOException {
    giveClients(m1, m2);
    site.begin();
    site.lose(m1, m2, m3);
    List<Call> early = List.of(m1.node("recover"), m3.node("recover"));
    early.forEach(call -> call.says("for the reports of [m2]"));
    early.getLast().abandon();
    List<Call> calls = List.of(early.getFirst(), m2.node("recover"));
    calls.forEach(call -> call.says("before the clients start"));
    m3.founding = Optional.of(List.of(m3));
    m3.peerListen = Optional.of("http://127.0.0.1:" + FreePorts.one());
    m3.start();
    m3.put("apart");

    m1.fireweed("recover " + site.repository + " --without m3").ends(0);
    calls.forEach(call -> call.says("also runs at"));
    assertThat(diary()).containsOnly("stop");
    m3.kill();
    site.expectLost("apart");
    site.finish(calls, 0);
    assertThat(diary()).endsWith("start", "start");
  }

  @Test
  @Tag("release")
  void stopAndStartGoInOrderAndTheGuardIsAsked() throws IOException {
    giveClients(m1, m2, m3);
    site.begin();
    site.onEach(site.all(), "stop", 0);
    assertThat(site.all()).allMatch(box -> box.findPid().isEmpty());
    site.awaitStaleBackup();
    m1.node("recover --timeout 1s").ends(4);
    m1.node("start").ends(4, "counts on its member being stopped");

    m1.fireweed("recover cancel").ends(0);
    site.onEach(site.all(), "start", 0);

    assertThat(site.all()).allMatch(box -> Files.exists(box.home.resolve("client")));
    site.requireOneCluster(site.all());
  }
}
