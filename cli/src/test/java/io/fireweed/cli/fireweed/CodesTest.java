package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class CodesTest {
  @Test
  void anErrorNamesItsCauseInTextAndInJson(@TempDir Path empty) {
    FireweedRun text = FireweedRun.of("points", empty).requireExit(5, Code.BACKUPS_NOT_FOUND);
    FireweedRun json = FireweedRun.of("points", empty, "-w", "json").requireExit(5);

    assertThat(text.err()).startsWith("Error: [backups-not-found] ").doesNotContain("{");
    assertThat(json.out()).isEmpty();
    assertThat(json.err())
        .startsWith(
            text.err() + "{\"error\":{\"code\":\"backups-not-found\",\"waiting_can_help\":false,");
  }
}
