package io.fireweed.setup.init;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.recovery.doctor.Readiness;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("operation")
class InitCheckTest {
  private static final Readiness.Item UNSHARED =
      item(Readiness.State.FAILED, Code.REPOSITORY_NOT_SHARED);
  private static final Readiness.Item UNSEEN = item(Readiness.State.WARNING, Code.BACKUP_BEHIND);

  @Test
  void onlyTheFirstMachineMayBeAloneInALocalRepository() {
    assertThat(InitCheck.isWaiting(List.of(UNSHARED, UNSEEN), true)).isTrue();
    assertThat(InitCheck.isWaiting(List.of(UNSHARED, UNSEEN), false)).isFalse();
  }

  @Test
  void waitingHidesNeitherReadinessNorAnotherFailure() {
    Readiness.Item wrong = item(Readiness.State.FAILED, Code.WRONG_SETTING);

    assertThat(InitCheck.isWaiting(List.of(UNSEEN), true)).isFalse();
    assertThat(InitCheck.isWaiting(List.of(UNSHARED, wrong), true)).isFalse();
  }

  @Test
  void aMachineThatOnlyWaitsShowsNoFailure() {
    List<Readiness.Item> items = List.of(UNSHARED, UNSEEN);

    assertThat(new InitCheck.Result(items, true, true).shownItems())
        .containsExactly(item(Readiness.State.WARNING, Code.REPOSITORY_NOT_SHARED), UNSEEN);
    assertThat(new InitCheck.Result(items, true, false).shownItems()).isEqualTo(items);
  }

  private static Readiness.Item item(Readiness.State state, Code code) {
    return new Readiness.Item(
        Readiness.Part.MACHINES, state, Optional.of(code), "found", Optional.empty());
  }
}
