package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class TipsTest {
  @Test
  void aGapBeginsALineAndAnUnknownTipIsLeftOut() {
    Tips tips =
        Tips.parse(List.of("4 0000000400000005"))
            .plus(Tips.of(Map.of(6L, Bytes.fromHex("00000006ff"), 7L, Bytes.EMPTY)))
            .plus(Tips.of(Map.of(1_000_000_000L, Bytes.fromHex("abcdef0123"))));
    assertThat(tips.lines()).containsExactly("4 000000040000000500000006", "1000000000 abcdef01");
    assertThat(Tips.parse(tips.lines()).lines()).isEqualTo(tips.lines());
  }

  @Test
  void theOldestFallOut() {
    Tips full = Tips.parse(List.of("1 " + "0000000a".repeat(Tips.MAX_COUNT)));
    assertThat(full.plus(Tips.parse(List.of("300 0000000b"))).lines())
        .containsExactly("2 " + "0000000a".repeat(Tips.MAX_COUNT - 1), "300 0000000b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "4", "4 ", "4 000000", "4 0000000400", "-4 00000004", "4 0000000g"})
  void aLineOfAnotherFormSaysNothing(String line) {
    assertThat(Tips.parse(List.of(line)).lines()).isEmpty();
  }
}
