package io.fireweed.cli.fireweed.putback;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.undo.putback.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("undo")
class KeyTableTest {
  private static final String WIDGETS = "/registry/example.org/widgets/shop/w";

  private final List<String> lines = new ArrayList<>();
  private final KeyTable table = new KeyTable(lines::add);

  private void create(String prefix, int count, String reason) {
    for (int i = 0; i < count; i++) {
      table.add(Bytes.ofUtf8(prefix + i), Verdict.CREATE, reason, List.of());
    }
  }

  @Test
  void theObjectsOfADefinitionLeaveRoomForIt() {
    create(WIDGETS, 500, "belongs to it");
    create("/registry/apiextensions.k8s.io/customresourcedefinitions/w", 1, "");
    table.finish();

    assertThat(lines)
        .containsExactly(
            "create         " + WIDGETS + "0  (belongs to it)",
            "create         " + WIDGETS + "1  (belongs to it)",
            "create         " + WIDGETS + "2  (belongs to it)",
            "create         and 497 more under /registry/example.org/widgets/  (belongs to it)",
            "create         /registry/apiextensions.k8s.io/customresourcedefinitions/w0");
  }

  @ParameterizedTest
  @CsvSource({
    "4, why, 4",
    "5, why, 5",
    "6, why, 4",
    "100, '', 100",
    "101, '', 101",
    "500, '', 101"
  })
  void onlyALongRunWithAReasonIsFolded(int count, String reason, int lineCount) {
    create(WIDGETS, count, reason);
    table.finish();

    assertThat(lines).hasSize(lineCount);
  }

  @Test
  void everyKeyBeyondAFullTableIsCounted() {
    create("/plain/", 99, "");
    create(WIDGETS, 50, "belongs to it");
    table.finish();

    assertThat(lines).hasSize(101).endsWith("create         and 49 more; -w json lists all");
  }

  @Test
  void theFieldsOfOneObjectDoNotFillTheScreen() {
    table.add(Bytes.ofUtf8(WIDGETS), Verdict.OVERWRITE, "", Collections.nCopies(25, "a: 1 -> 2"));

    assertThat(lines).hasSize(22).last().asString().endsWith("and 5 more fields");
  }
}
