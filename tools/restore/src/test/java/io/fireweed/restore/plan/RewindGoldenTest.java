package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The fields of a plan with `--at` in format 1, which every later release must read.
@Tag("restore")
class RewindGoldenTest {
  private static final Label OLDEST = Plan.blank().with("at", "9");

  @Test
  void theMomentItsObjectsAndItsLossesAreRead() {
    List<String> digests =
        List.of("1c1ddefef97eeb081af702366a23dba5", "0c1d7f1e5a3b4c2d8e9f00112233aae4");
    Label label =
        OLDEST
            .with("at-moment", "pin:good")
            .withAll("at-object", digests)
            .with("at-loss", "a hole");

    assertThat(Rewind.find(label)).contains(new Rewind(9, "pin:good", digests, List.of("a hole")));
  }

  /// Machines compare a digest of these bytes.
  @Test
  void aRevisionAloneIsWrittenAgainAsItWas() {
    Rewind read = Rewind.find(OLDEST).orElseThrow();

    assertThat(read.moment()).isEqualTo("rev:9");
    assertThat(read.into(Plan.blank()).encode(Keys.NONE)).isEqualTo(OLDEST.encode(Keys.NONE));
  }
}
