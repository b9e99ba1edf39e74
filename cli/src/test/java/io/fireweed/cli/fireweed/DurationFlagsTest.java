package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.FlagKind;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("restore")
class DurationFlagsTest {
  @Test
  void everyFlagOfFireweedTakesWhatItsSettingsTake() {
    assertThat(flagsOf(Fireweed.program()).map(Flag::kind))
        .contains(FlagKind.SPAN)
        .doesNotContain(FlagKind.DURATION);
  }

  @ParameterizedTest
  @ValueSource(strings = {"2d", "1 week", "1h30m", "0"})
  void maxAgeTakesDaysBesideGosDurations(String age, @TempDir Path folder) {
    Path missing = folder.resolve("repository");

    assertThat(FireweedRun.of("points", missing, "--max-age", age).requireExit(5).err())
        .contains(missing.toString());
  }

  private static Stream<Flag> flagsOf(Command command) {
    List<Command> children =
        command.body() instanceof Command.Body.Group group ? group.children() : List.of();
    return Stream.concat(
        command.flags().stream(), children.stream().flatMap(DurationFlagsTest::flagsOf));
  }
}
