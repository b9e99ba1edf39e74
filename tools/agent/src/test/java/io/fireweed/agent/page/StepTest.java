package io.fireweed.agent.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Advice;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class StepTest {
  @Test
  void everyCommandOfAHintIsAStepOfItsOwn() {
    Advice hint =
        Advice.of("see: ")
            .run("fireweed points REPO")
            .and("; read the log: journalctl -u fireweed-agent. Then check ")
            .point("REPO@latest")
            .and(" with: ")
            .run("fireweed verify REPO")
            .and("\n      It ends after an hour");
    assertThat(Step.of(hint, part -> part.text().replace("REPO", "'a; b'")))
        .containsExactly(
            new Step("", Optional.of("fireweed points 'a; b'")),
            new Step("read the log:", Optional.of("journalctl -u fireweed-agent")),
            new Step("Then check 'a; b'@latest with:", Optional.of("fireweed verify 'a; b'")),
            new Step("It ends after an hour", Optional.empty()));
    assertThat(Step.of(Advice.NONE, Advice::text)).isEmpty();
  }
}
