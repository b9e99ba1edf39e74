package io.fireweed.cli.fireweed.putback;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.kubernetes.revert.FieldPath;
import io.fireweed.kubernetes.revert.FieldUndo;
import io.fireweed.kubernetes.value.Node;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class FieldWordsTest {
  private static final String FILLER = "x".repeat(100);
  private static final String GOOD = "errors\n" + FILLER + "\nforward 1.1.1.1\ncache 30\n";
  private static final String BAD = "errors\nlog\n" + FILLER + "\nforward 9.9.9.9\ncache 30\n";

  @Test
  void everyLineOfATextThatWillChangeIsShown() {
    assertThat(new FieldWords(true).line(field(GOOD, BAD, BAD)))
        .isEqualTo("lines \"log\", \"forward 9.9.9.9\" -> \"forward 1.1.1.1\"");
  }

  @Test
  void aConflictShowsTheLinesOfBothChanges() {
    assertThat(new FieldWords(true).line(field(GOOD, BAD, BAD.replace("30", "60"))))
        .isEqualTo(
            "the change made the lines \"forward 1.1.1.1\" -> \"log\", \"forward 9.9.9.9\";"
                + " since then \"cache 30\" -> \"cache 60\"");
  }

  @Test
  void aConflictShowsWhereALongValueWasChangedAgain() {
    assertThat(
            new FieldWords(true)
                .line(field("a" + FILLER + "end1", "b" + FILLER + "end1", "b" + FILLER + "end2")))
        .contains("\"ax", "end1", "end2");
  }

  @Test
  void theLinesOfASecretStayHidden() {
    assertThat(new FieldWords(false).line(field(GOOD, BAD, BAD))).isEqualTo("(hidden) -> (hidden)");
  }

  private static FieldUndo field(String before, String after, String now) {
    return new FieldUndo(new FieldPath(List.of()), text(before), text(after), text(now));
  }

  private static Optional<Node> text(String value) {
    return Optional.of(new Node.Text(value));
  }
}
