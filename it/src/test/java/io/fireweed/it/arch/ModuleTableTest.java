package io.fireweed.it.arch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The table of modules in CONTRIBUTING has the arrows that [ModulesTest] enforces.
class ModuleTableTest {
  @Test
  void eachRowNamesWhatItsModuleMayUse() throws IOException {
    List<String> lines = Files.readAllLines(Checkout.root().resolve("CONTRIBUTING.md"));
    for (ModulesTest.Arrows arrows : ModulesTest.arrows()) {
      if (arrows.module().contains(".")) {
        continue; // A narrower rule for one package.
      }
      List<String> rows =
          lines.stream().filter(line -> line.startsWith("| `" + arrows.module() + "` |")).toList();
      assertThat(rows).as("the row of " + arrows.module()).hasSize(1);
      String mayUse = rows.getFirst().split("\\|", -1)[3];
      assertThat(Pattern.compile("[\\w.]+").matcher(mayUse).results().map(MatchResult::group))
          .as(arrows.module())
          .containsExactlyInAnyOrderElementsOf(arrows.targets());
    }
  }
}
