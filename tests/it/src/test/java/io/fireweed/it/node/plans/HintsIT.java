package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.hint.MemberHint;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.SilentPorts;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// An operator who types only what was printed: the hints that change plans and members.
@Tag("recovery")
@Tag("release")
class HintsIT extends Scenarios {
  @Test
  void hintsAloneLeadFromAnOpenPlanToACluster() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    m1.fireweed("recover --at rev:3").ends(0);
    m1.follow(m1.fireweed("recover").ends(4), "recover cancel").ends(0, "cancelled");

    Call planned = m1.fireweed("recover").ends(0);
    Call first = m1.follow(planned, "node recover");
    site.finish(List.of(first, m2.node("recover"), m3.node("recover")), 0);
    m1.follow(first, "node wait").ends(0, "m1, m2, m3");

    m3.wipe();
    m3.follow(m3.node("guard").ends(4), "node join").ends(0);
    site.requireRecovered();
  }

  @ParameterizedTest
  @EnumSource
  @ReleaseCases({1, 2, 6, 7, 11, 16})
  void eachLeadsOutOfWhatProvokesIt(MemberHint hint) throws IOException {
    site.size = hint.words().matches("node (join|restore).*|.* --without") ? 3 : 1;
    site.begin();
    Call printed = provoke(hint);

    m1.follow(printed, hint.words(), Map.of("NAMES", "m2,m3", "DIR", copy().toString())).ends(0);

    if (hint == MemberHint.STOP) {
      assertThat(m1.findPid()).isEmpty();
    } else {
      assertThat(m1.keys()).isEqualTo(site.acknowledged);
    }
    if (hint == MemberHint.BACKUP || hint == MemberHint.SAVE) {
      m1.fireweed("get @latest last").ends(0, "segment");
    }
  }

  /// {@return a call on `m1` that prints it, after what its text asks the operator to do first}
  private Call provoke(MemberHint hint) throws IOException {
    return switch (hint) {
      case BACKUP -> {
        m1.otherRepository = Optional.of("file:" + Files.createDirectory(copy()));
        yield m1.fireweed("points").ends(5);
      }
      case SAVE -> expireBesideADamagedBase();
      case RECOVER, JOIN -> {
        m1.wipe();
        yield m1.node("guard").ends(4);
      }
      case RECOVER_LOST -> {
        moveTheOnlyMember();
        site.backup(m2);
        m2.kill();
        yield m1.node("recover").ends(4);
      }
      case RECOVER_WITHOUT -> {
        site.lose(m2, m3);
        site.awaitStaleBackup();
        try (SilentPorts _ = new SilentPorts(m2, m3)) {
          yield m1.fireweed("doctor").ends(3);
        }
      }
      case RECOVER_HISTORY -> {
        m1.wipe();
        site.awaitStaleBackup();
        m1.start();
        m1.put("stranger");
        site.expectLost("stranger");
        Eventually.within(
            Site.PATIENCE, site::lastWords, () -> m1.fireweed("backup").exitCode() != 6);
        Call doctor = m1.fireweed("doctor").ends(3);
        m1.wipe();
        site.awaitStaleBackup();
        yield doctor;
      }
      case RESTORE_ALONE -> recoverWithoutTheStore();
      case JOIN_ANEW -> {
        site.all().forEach(Box::kill);
        m1.force();
        m1.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
        m1.kill();
        List.of(m2, m3).forEach(Box::start);
        yield m1.node("join").ends(4);
      }
      case JOIN_AT -> {
        long id = m1.header().getMemberId();
        m1.wipe();
        m2.removeMember(id);
        yield m1.node("join").ends(4);
      }
      case JOIN_FROM_COPY -> {
        m1.wipe();
        Site.run("cp", "-a", site.store(), copy());
        yield m1.node("recover --from " + copy()).ends(4);
      }
      case WAIT -> {
        m1.signal("STOP");
        Call refused = m1.node("recover").ends(4);
        m1.signal("CONT");
        yield refused;
      }
      case WAIT_FOR_ALL -> m1.node("join").ends(0);
      case STOP -> {
        m1.memberSettings = ", release: 3.6";
        yield m1.node("recover").ends(4);
      }
      case START -> m1.node("stop").ends(0);
      case START_HISTORY -> {
        m1.kill();
        restore(site.repository, List.of(m2));
        site.backup(m2);
        m2.kill();
        yield m1.node("start").ends(4);
      }
      case START_ANY -> {
        m1.kill();
        Path old = m1.image("old");
        m1.start();
        m1.put("given-up");
        site.backup();
        m1.putBack(old);
        site.expectLost("given-up");
        yield m1.node("start").ends(4);
      }
    };
  }

  private Path copy() {
    return m1.home.resolve("copy");
  }

  private Call expireBesideADamagedBase() throws IOException {
    m1.fireweed("save " + site.repository).ends(0);
    Folder saved = site.catalog().folders().getFirst();
    Files.writeString(
        site.store().resolve(saved.path() + saved.all(ObjectKind.BASE).getLast()), "damaged");
    return m1.fireweed("expire --keep-last 1 --now --confirm").ends(3);
  }

  private Call recoverWithoutTheStore() throws IOException {
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m1.fireweed("recover").ends(0);
    Site.run("cp", "-a", site.store(), copy());
    Call refused = m1.node("recover --lost m2,m3 --from " + copy()).ends(4);
    m1.otherRepository = Optional.of("file:" + copy());
    m1.configure();
    m1.follow(refused, "recover cancel").ends(0);
    return refused;
  }

  @Test
  void aStartAfterAFailedJoinLeadsBackToTheJoin() {
    site.begin();
    m3.wipe();
    m3.launcher = "false";
    m3.node("join").ends(6);
    m3.launcher = "";

    Call started = m3.node("start").ends(0, "this member is a learner");
    m3.follow(started, "node join").ends(0);
    site.requireOneCluster(site.all());
  }

  @Test
  void aSurvivorThatWasLeftOutIsToldOfBeforeClientsComeIn() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m2.fireweed("recover --members m2=%s,m3=%s".formatted(m2.peerUrl, m3.peerUrl)).ends(0);
    // This is what `--lost m1` records on a machine from which m1 is cut off.
    site.plan().note(Step.LOST, "m1");
    site.expectLost("newer");

    assertThat(site.onEach(List.of(m2, m3), "recover", 0)).contains("[m1] were not read");
    m2.node("wait --all").ends(0, "an old member still answers at " + m1.clientUrl);
  }
}
