package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.fault.Code;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Members that have moved since the last backup: cases that few seeds of [Relocations] reach.
///
/// The hosts 1, 4 and 7 have the name `m1`; 2, 5 and 8 have `m2`; and 3, 6 and 9 have `m3`.
@Tag("recovery")
class MovedMembersTest {
  private static final String MAY_RUN = Code.OLD_CLUSTER_MAY_BE_RUNNING.tag();

  private final Sites sites = new Sites(3);

  @BeforeEach
  void backUp() throws IOException {
    sites.backUp(sites.serving());
    sites.write();
  }

  private ModelMachine host(int number) {
    return sites.world.machines.get(number - 1);
  }

  private List<ModelMachine> hosts(Integer... numbers) {
    return List.of(numbers).stream().map(this::host).toList();
  }

  private void move(int to) throws IOException {
    assertThat(sites.moveMember(host(to))).isEmpty();
  }

  private void stop(Integer... numbers) {
    hosts(numbers).forEach(one -> one.running = Optional.empty());
  }

  private void cutOff(Integer... numbers) {
    hosts(numbers).forEach(one -> one.side = 1);
    sites.write();
  }

  private Plan planFor(Integer... numbers) throws IOException {
    return sites.writePlan(hosts(numbers), Optional.empty(), new Moment.Latest());
  }

  /// Repeats the command on some hosts until none gets further. {@return their errors}
  private String recover(List<String> without, Integer... numbers) throws IOException {
    List<ModelMachine> waiting = new ArrayList<>(hosts(numbers));
    List<String> errors = new ArrayList<>();
    for (int round = 0; round < 5; round++) {
      errors.clear();
      for (ModelMachine machine : List.copyOf(waiting)) {
        sites
            .command(machine, NodeOptions.Verb.RECOVER, sites.lost(), without)
            .ifPresentOrElse(errors::add, () -> waiting.remove(machine));
      }
    }
    return String.join("\n", errors);
  }

  @Test
  void aMemberThatIsAlreadyAtItsPlannedAddressCountsThere() throws IOException {
    move(5);
    stop(1);
    cutOff(3, 5);
    planFor(4, 5, 6);

    assertThat(recover(List.of("m2", "m3@old"), 1, 4, 6)).contains(MAY_RUN, "from m2, m3, which");
  }

  @Test
  void plannedMembersThatAreLeftOutMayBeAnOldQuorum() throws IOException {
    move(5);
    move(6);
    host(1).wipe();
    cutOff(5, 6);
    planFor(1, 5, 6);

    assertThat(recover(List.of("m2", "m3"), 1)).contains(MAY_RUN, "from h5:2379, h6:2379, which");
  }

  @Test
  void aFounderWaitsForAnOldMemberThatMayServeWithAMovedOne() throws IOException {
    move(6);
    planFounderBesideHiddenQuorum();

    assertThat(recover(List.of(), 2, 3, 4, 5))
        .contains("reports of [m1@old]", "first make sure that no etcd serves there");
    assertThat(sites.serving()).isEqualTo(hosts(1, 6));
  }

  @Test
  void aBackupAfterAMoveStopsAFounderThatLeavesOutARunningMember() throws IOException {
    move(6);
    backUp();
    planFounderBesideHiddenQuorum();

    assertThat(recover(List.of("m1@old"), 2, 3, 4, 5)).contains(MAY_RUN, "from m1, m3, which");
    assertThat(sites.serving()).isEqualTo(hosts(1, 6));
  }

  /// No disk within reach knows that `m3` has moved to host 6.
  private void planFounderBesideHiddenQuorum() throws IOException {
    host(2).wipe();
    cutOff(1, 6);
    Plan _ = sites.writePlan(hosts(4, 5, 6), Optional.of("m2"), new Moment.Latest());
  }

  @Test
  void aLostAddressDoesNotFollowItsName() throws IOException {
    move(5);
    stop(1);
    cutOff(3, 5);
    new OperatorDecisions(List.of("h2:2379"), List.of(), UncommittedTail.KEEP).record(planFor(1));

    assertThat(recover(List.of("m3"), 1)).contains(MAY_RUN, "from m2, m3, which");
  }

  @Test
  void theDiskOfARemovedMemberDoesNotUndoWhatAnEarlierPlanHasLearnt() throws IOException {
    move(6);
    stop(1, 2, 6);
    assertThat(recover(List.of(), 6)).contains(MAY_RUN);
    sites.plans().all().getLast().note(Step.CANCELLED, "");
    hosts(1, 2).forEach(ModelMachine::wipe);
    planFor(1, 2, 3);

    assertThat(recover(List.of(), 3, 1, 2)).contains("reports of [m3@old]");
    assertThat(recover(List.of(), 6, 1, 2, 3)).isEmpty();
  }

  @Test
  void aPlanLearnsOfAMoveThatWasBackedUpAfterItWasWritten() throws IOException {
    move(6);
    planFor(1, 2);
    backUp();
    stop(6);
    hosts(1, 2).forEach(ModelMachine::wipe);

    assertThat(recover(List.of(), 1, 2)).contains("reports of [m3]");
    assertThat(recover(List.of(), 6, 1, 2)).isEmpty();
  }

  @Test
  void aNameThatOnlyThePlanHasDoesNotSpeakForItsFormerAddress() throws IOException {
    stop(1, 2, 3);
    planFor(1);
    assertThat(recover(List.of(), 1, 2, 3)).doesNotContain("waiting");
    move(2);
    stop(2);
    host(1).wipe();
    planFor(1, 5);

    assertThat(recover(List.of(), 1, 5)).contains(MAY_RUN, "from h2:2379, which");
  }

  @Test
  void anotherMachineOfTheSameNameDoesNotReplaceAPlannedMember() throws IOException {
    stop(1, 2, 3);
    planFor(4, 5, 6);
    assertThat(recover(List.of(), 1, 2, 3, 6)).contains("reports of [m1, m2]");
    assertThat(recover(List.of(), 4, 5)).doesNotContain(MAY_RUN);

    assertThat(recover(List.of(), 7)).contains("the machine h4 has built that member");
    assertThat(sites.moveMember(host(9)))
        .get()
        .asString()
        .contains(Code.WRONG_SETTING.tag("--peer-urls"));
    assertThat(recover(List.of(), 6)).isEmpty();
  }

  @Test
  void aMemberThatWasBuiltInVainDoesNotTellTheVoters() throws IOException {
    stop(1, 2, 3);
    Plan first = planFor(4, 5, 6);
    assertThat(recover(List.of(), 1, 2, 3, 5, 6)).contains("reports of [m1]");
    assertThat(recover(List.of(), 4)).contains("to be built");
    first.note(Step.CANCELLED, "");
    hosts(1, 2, 3).forEach(ModelMachine::start);
    sites.write();
    stop(1, 2, 3);
    planFor(4, 5, 6);

    assertThat(recover(List.of(), 4, 1, 2, 3, 5)).contains("reports of [m3]");
    assertThat(recover(List.of(), 4, 5, 6)).isEmpty();
  }

  @Test
  void aMachineWithoutThePlannedAddressDoesNotReportForThatMember() throws IOException {
    stop(1, 2, 3);
    planFor(4, 5, 6);

    assertThat(recover(List.of(), 7)).contains(Code.WRONG_MACHINE.tag(), "http://h4:2380");
    assertThat(recover(List.of(), 1, 2, 3, 5, 6)).contains("reports of [m1]");
    assertThat(recover(List.of(), 4, 5, 6)).isEmpty();
  }

  @Test
  void aCopyDoesNotSpeakForAMemberThatThePlanDrops() throws IOException {
    host(8).folders.put(ModelMachine.DATA, host(2).folders.get(ModelMachine.DATA).copy());
    host(1).wipe();
    cutOff(2, 3);
    planFor(1);

    assertThat(recover(List.of("m3"), 8, 1)).contains("may be a copy", MAY_RUN);

    hosts(2, 3).forEach(ModelMachine::wipe);
    hosts(2, 3).forEach(one -> one.isDestroyed = true);
    assertThat(recover(List.of(), 8)).contains("reports of [m1]");
    assertThat(recover(List.of(), 1)).isEmpty();
    assertThat(ModelWorld.holding(host(1)).writes())
        .containsAll(host(8).folders.get(ModelMachine.DATA).holding.writes());
  }

  @ParameterizedTest
  @CsvSource({"0", "2"})
  void aCopyDoesNotSpeakForItsOriginalWhicheverMachineBacksUp(int saver) throws IOException {
    Sites few = new Sites(3);
    List<ModelMachine> old = few.site(0);
    few.backUp(List.of(old.get(saver)));
    old.forEach(one -> one.side = 1);
    ModelMachine copy = few.site(1).getFirst();
    copy.folders.put(ModelMachine.DATA, old.getFirst().folders.get(ModelMachine.DATA).copy());
    Plan _ = few.writePlan(few.site(1), Optional.empty(), new Moment.Latest());

    assertThat(few.command(copy, NodeOptions.Verb.RECOVER, few.lost(), List.of()))
        .get()
        .asString()
        .contains("from m1, m2, m3, which");
  }

  @Test
  void peerUrlsLetBothReportAsTheHintsSay() throws IOException {
    stop(1, 2, 3);
    host(8).folders.put(ModelMachine.DATA, host(2).folders.remove(ModelMachine.DATA));
    planFor(4, 6);
    sites.claims.put(host(7), host(4).peer(0).peerUrls());
    sites.claims.put(host(8), host(2).peer(0).peerUrls());

    assertThat(recover(List.of(), 1, 3, 7, 8).lines())
        .hasSize(4)
        .allMatch(line -> line.contains("reports of [m3]"));
  }
}
