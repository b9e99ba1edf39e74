package io.fireweed.backup.check.continuity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.backup.check.continuity.SameClusterCheck.Question;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("backup")
class SameClusterCheckTest {
  private final List<Question> asked = new ArrayList<>();

  /// The order decides which cause the record of a history stores, and which a refusal prints.
  @Test
  void questionsAreAskedInTheirOrderWhateverTheOrderOfTheAnswers() throws IOException {
    assertThat(answeredBackwards(_ -> false).findDifference()).isEmpty();

    assertThat(asked)
        .containsExactly(
            Question.COUNTERS,
            Question.LAST_TICK,
            Question.SIDE_OF_SPLIT,
            Question.FORMER_CLUSTER,
            Question.AUTH_REVISION,
            Question.HASH,
            Question.FIRST_KEYS,
            Question.LAST_REVISION,
            Question.RECENT_REVISIONS,
            Question.SAVED_USERS,
            Question.LIVE_KEYS,
            Question.VANISHED_MEMBERS);
  }

  @ParameterizedTest
  @EnumSource
  void firstDifferenceIsTheResultAndNothingIsAskedAfterIt(Question first) throws IOException {
    SameClusterCheck check = answeredBackwards(question -> question.compareTo(first) >= 0);

    assertThat(check.findDifference()).contains(first.name());
    assertThat(asked).last().isEqualTo(first);
  }

  @Test
  void questionsWithoutAnAnswerAreSkipped() throws IOException {
    SameClusterCheck check =
        new SameClusterCheck().answer(Question.LIVE_KEYS, () -> Optional.of("other keys"));

    assertThat(check.findDifference()).contains("other keys");
  }

  @Test
  void failedAnswerDoesNotPassForAgreement() {
    SameClusterCheck check =
        new SameClusterCheck()
            .answer(
                Question.HASH,
                () -> {
                  throw new IOException("the ledger is unreadable");
                });

    assertThatThrownBy(check::findDifference).hasMessage("the ledger is unreadable");
  }

  @Test
  void secondAnswerCannotReplaceTheFirst() {
    SameClusterCheck check = new SameClusterCheck().answer(Question.HASH, () -> true, "other hash");

    assertThatThrownBy(() -> check.answer(Question.HASH, Optional::empty))
        .isInstanceOf(IllegalStateException.class);
  }

  private SameClusterCheck answeredBackwards(Predicate<Question> differs) {
    SameClusterCheck check = new SameClusterCheck();
    for (Question question : List.of(Question.values()).reversed()) {
      check.answer(
          question,
          () -> {
            asked.add(question);
            return differs.test(question);
          },
          question.name());
    }
    return check;
  }
}
