package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The record of a drill that has found a key missing, as 0.5.0 writes it.
@Tag("backup")
class DrillRecordGoldenTest {
  @Test
  void aRecordedLackOfAKeyIsAWarningAndNoFailure() throws IOException {
    Bytes recorded;
    try (InputStream in = getClass().getResourceAsStream("/drill-1/key-lack.txt")) {
      recorded = Bytes.of(Objects.requireNonNull(in).readAllBytes());
    }
    DrillRecord record = DrillRecord.of(Label.decode(recorded, DrillRecord.KIND, Keys.NONE, "a"));

    assertThat(record.findAlarm(record.time())).isEmpty();
    assertThat(record.findWarning().orElseThrow().text()).contains("the secretbox key key1");
    assertThat(record.label().encode(Keys.NONE)).isEqualTo(recorded);
  }
}
