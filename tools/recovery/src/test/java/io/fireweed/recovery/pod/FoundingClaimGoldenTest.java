package io.fireweed.recovery.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.node.MemoryStore;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("recovery")
class FoundingClaimGoldenTest {
  private static final Instant NOON = Instant.parse("2026-12-31T12:00:00Z");

  private final Repository repository = new Repository(new MemoryStore(), Keys.NONE);

  @Test
  void onlyTheFirstPodGetsTheClaimAndMayTakeItAgain() throws IOException {
    assertThat(take("etcd-0-1a2b3c4d", NOON)).isEmpty();
    assertThat(take("twin", NOON)).contains(Code.REPOSITORY_IN_USE);
    assertThat(take("etcd-0-1a2b3c4d", NOON.plusSeconds(1))).isEmpty();
  }

  @Test
  void theRecordedClaimHoldsUntilItsLifetimeIsOver() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/pod-1/founder")) {
      repository.store().put("founder", Bytes.of(in.readAllBytes()));
    }
    Instant end = NOON.plus(FoundingClaim.LIFETIME);
    assertThat(take("twin", end.minusSeconds(1))).contains(Code.REPOSITORY_IN_USE);
    assertThat(take("twin", end)).isEmpty();
    assertThat(take("etcd-0-1a2b3c4d", end)).contains(Code.REPOSITORY_IN_USE);
  }

  @Test
  void aDamagedClaimIsReplaced() throws IOException {
    repository.store().put("founder", Bytes.ofUtf8("firew"));
    assertThat(take("first", NOON)).isEmpty();
    assertThat(take("twin", NOON)).contains(Code.REPOSITORY_IN_USE);
  }

  private Optional<Code> take(String machine, Instant now) throws IOException {
    return FoundingClaim.take(repository, machine, now).map(Finding::code);
  }
}
