package io.fireweed.recovery.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("recovery")
class PodAlarmTest {
  private static final Finding JOINING = new Finding(Code.MEMBER_NOT_READY, "joining", "");
  private static final Finding NO_QUORUM = new Finding(Code.RECOVERY_NEEDED, "no quorum", "");

  private long nanos;
  private final PodAlarm alarm = new PodAlarm(Duration.ofNanos(30), () -> nanos);

  @Test
  void aLostQuorumIsAnAlarmAfterThePatienceAndUntilTheMemberServes() {
    assertThat(after(29, NO_QUORUM)).isEmpty();
    assertThat(after(1, NO_QUORUM)).contains(NO_QUORUM);
    assertThat(after(1, JOINING)).contains(JOINING);
    assertThat(after(29, NO_QUORUM)).contains(JOINING);
    assertThat(after(1, NO_QUORUM)).contains(NO_QUORUM);
    alarm.clear();
    assertThat(after(29, NO_QUORUM)).isEmpty();
  }

  @Test
  void aJoinWithAnElectionInItGetsTenTimesAsLong() {
    assertThat(after(200, JOINING)).isEmpty();
    assertThat(after(29, NO_QUORUM)).isEmpty();
    assertThat(after(70, JOINING)).isEmpty();
    assertThat(after(1, JOINING)).contains(JOINING);
  }

  private Optional<Finding> after(long passedNanos, Finding reason) {
    alarm.note(reason);
    nanos += passedNanos;
    return alarm.find();
  }
}
