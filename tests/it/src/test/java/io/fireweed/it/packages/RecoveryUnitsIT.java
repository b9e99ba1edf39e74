package io.fireweed.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The units of a recovery and the guard, by their own command lines.
@Tag("packages")
@Tag("gate")
class RecoveryUnitsIT {
  private static final Unit GUARD = Unit.shipped("fireweed-guard.service");
  private static final String PROGRAM = "usr/local/bin/fireweed";

  @TempDir Path root;

  @BeforeEach
  void install() {
    run("mkdir -p run usr/local/bin etc/fireweed");
  }

  @AfterEach
  void endMember() {
    run("[ ! -e stop ] || sh stop");
  }

  @Test
  void systemdStartsTheGuardWithEitherEtcd() {
    assumeTrue(
        attempt("command -v systemd-analyze && ls /lib/systemd/system/etcd.service").exitCode()
            == 0,
        "no systemd, or no etcd-server");
    run(
        """
        install -D -m 644 -t etc/systemd/system "$UNITS"/fireweed-*.service
        install -D -m 644 -t etc/systemd/system/etcd.service.d "$UNITS"/fireweed-guard.conf
        systemctl --root "$PWD" enable fireweed-{guard,recover,restore,join}.service
        """);
    assertThat(run("find etc -type l").lines())
        .containsExactly("etc/systemd/system/etcd.service.wants/fireweed-guard.service");
    for (String from : List.of("/lib/systemd/system", "$UNITS")) {
      String there = "cd etc/systemd/system; cp \"" + from + "/etcd.service\" .; ";
      assertThat(run(there + "systemd-analyze verify --man=no ./*.service 2>&1"))
          .doesNotContain("fireweed");
      String dump =
          run(
              there
                  + "SYSTEMD_LOG_LEVEL=debug systemd-analyze verify --man=no ./etcd.service 2>&1");
      // Any stronger tie would pass a failure or a stop on to etcd.
      assertThat(
              Pattern.compile("\t(\\w+): fireweed-")
                  .matcher(dump)
                  .results()
                  .map(tie -> tie.group(1))
                  .filter(tie -> !tie.startsWith("Reference")))
          .containsOnly("Wants", "After");
      assertThat(dump).contains("fireweed-guard.refused");
      // A member that joins is ready only when it has all the data.
      assertThat(dump).contains("TimeoutStartSec: infinity");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"exit 0", "exit 1", "exit 3", "exit 127", "kill -9 $$", "kill -9 $PPID"})
  void onlyExitCodeFourKeepsEtcdFromStarting(String ending) throws IOException {
    program("exit 4");
    assertThat(etcdMayStart()).isFalse();
    program(ending);
    assertThat(etcdMayStart()).isTrue();
  }

  @Test
  void aMaskedGuardRefusesNoMore() throws IOException {
    program("exit 4");
    assertThat(etcdMayStart()).isFalse();
    run("printf '#!/bin/sh\\necho masked; exit 1\\n' | install /dev/stdin usr/local/bin/systemctl");
    String check = Unit.shipped("fireweed-guard.conf").command("ExecStartPre", root.toString());
    run("PATH=$PWD/usr/local/bin:$PATH; " + check);
  }

  /// systemd ends a guard that takes too long, shell and all.
  @Test
  void aGuardThatIsEndedLetsNoEmptyMemberStartAfterARecovery() throws IOException {
    run("mkdir -p var/lib/fireweed snap; printf %s \"$PWD/snap\" >var/lib/fireweed/node-0.needs");
    program("kill -9 $PPID");
    assertThat(etcdMayStart()).isTrue();
    run("rmdir snap");
    assertThat(etcdMayStart()).isFalse();
    program("kill -9 $$");
    assertThat(etcdMayStart()).isFalse();
    program("exit 0");
    assertThat(etcdMayStart()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "restore", "join"})
  void aUnitNeitherWaitsForEtcdNorEndsIt(String verb) throws IOException {
    Unit unit = unit(verb);
    assertThat(unit.file()).content().doesNotContainPattern("=.*etcd\\.service");
    assertThat(unit.value("KillMode")).isEqualTo("process");
    assertThat(unit.find("Nice")).isEmpty();
    program("echo $FIREWEED_IDENTITY $*");
    assertThat(run("echo FIREWEED_IDENTITY=kit >run/fireweed.env; " + unit.script(root.toString())))
        .startsWith("kit node " + verb + " -c ");
  }

  @Test
  @Tag("release")
  void theUnitsBringAMemberBackAndTheGuardRefusesItsOldDirectory() throws IOException {
    EtcdPrograms go = EtcdPrograms.assume("3.4");
    ClusterPlan.Member at = ClusterPlan.of(1).members().getFirst();
    String ctl =
        go.etcdctl() + " --command-timeout=2m --dial-timeout=2m --endpoints " + at.clientUrl();
    run("cp '" + Kind.OURS.programs().etcd().resolveSibling("fireweed") + "' " + PROGRAM);
    assertThat(etcdMayStart()).as("without a configuration").isTrue();
    run(
        """
        cat >start <<END
        cd $PWD; %1$s --name m1 --data-dir data --listen-client-urls %2$s --advertise-client-urls %2$s \
          --listen-peer-urls %3$s --initial-advertise-peer-urls %3$s --initial-cluster m1=%3$s >>log 2>&1 &
        echo \\$! >pid
        END
        echo "cd $PWD; [ ! -e pid ] || kill -9 \\$(cat pid); rm -f pid" >stop
        cat >etc/fireweed/fireweed.yaml <<END
        repository: $PWD/repo
        machine-id: m
        cluster: {name: c, endpoints: "%2$s"}
        backup: {same-disk: accept}
        member: {name: m1, data-dir: $PWD/data, start: sh $PWD/start, stop: sh $PWD/stop}
        END
        sh start
        %4$s put greeting hello
        STATE_DIRECTORY=$PWD/var/lib/fireweed usr/local/bin/fireweed init --encrypt --output kit -c etc/fireweed/fireweed.yaml
        sed -n 's/^#> //p' kit >>etc/fireweed/fireweed.yaml
        echo FIREWEED_IDENTITY=$PWD/kit >run/fireweed.env
        """
            .formatted(go.etcd(), at.clientUrl(), at.peerUrl(), ctl));
    for (String verb : List.of("recover", "restore")) {
      run(unit("backup").script(root.toString()));
      run(ctl + " put last " + verb + "; sh stop; rm -rf data.before-*");
      run(unit(verb).script(root.toString()));
      assertThat(run(ctl + " get a z")).contains("hello", verb);
    }
    assertThat(run(unit("join").script(root.toString()))).contains("m1 of cluster");
    run("sh stop");
    assertThat(etcdMayStart()).isTrue();
    run("mv data new; mv data.before-* data");
    assertThat(etcdMayStart()).isFalse();
  }

  private static Unit unit(String verb) {
    return Unit.shipped("fireweed-" + verb + ".service");
  }

  private boolean etcdMayStart() throws IOException {
    attempt(GUARD.script(root.toString()));
    return attempt(Unit.shipped("fireweed-guard.conf").command("ExecStartPre", root.toString()))
            .exitCode()
        == 0;
  }

  private void program(String script) {
    run("printf '#!/bin/sh\\n" + script + "\\n' | install /dev/stdin " + PROGRAM);
  }

  private String run(String script) {
    return attempt(script).requireSuccess().out();
  }

  private ProgramRun attempt(String script) {
    return ProgramRun.of(
        List.of("bash", "-ec", "cd \"$0\"; " + script, root.toString()),
        Map.of("UNITS", GUARD.file().getParent().toString()),
        Duration.ofMinutes(15));
  }
}
