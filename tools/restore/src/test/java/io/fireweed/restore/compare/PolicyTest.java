package io.fireweed.restore.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("restore")
class PolicyTest {
  private static final Path ROOT = Path.of(System.getProperty("fireweed.root", ""));
  private static final Lack LACK = new Lack(7, "it has revision 7", Advice.of("fetch it"));

  /// {@return what a policy does if only one source has more, in the words of the manual}
  private static String outcome(Policy policy, Source ahead) throws IOException {
    Map<Source, Policy.Check> checks = new EnumMap<>(Source.class);
    List<Source> read = new ArrayList<>();
    for (Source source : Source.values()) {
      checks.put(
          source,
          () -> {
            read.add(source);
            return Optional.of(LACK).filter(_ -> source == ahead);
          });
    }
    try {
      Map<Source, Lack> lacks = policy.enforce(checks);
      assertThat(lacks).isEqualTo(read.contains(ahead) ? Map.of(ahead, LACK) : Map.of());
      return lacks.isEmpty() ? "skipped" : "reports";
    } catch (RefusedException refusal) {
      assertThat(refusal.code()).contains(Code.NEWER_WRITES_ELSEWHERE);
      assertThat(refusal.hint().map(Advice::text)).contains(LACK.advice().text());
      return "refuses";
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachPolicyActsAsTheManualSays(Policy policy) throws IOException {
    StringBuilder row = new StringBuilder("`" + policy + "` |");
    for (Source source : Source.values()) {
      row.append(' ').append(outcome(policy, source)).append(" |");
    }
    assertThat(Files.readAllLines(ROOT.resolve("docs/internals/safety-checks.md")))
        .filteredOn(line -> line.contains("`" + policy + "` |"))
        .singleElement()
        .asString()
        .endsWith(row);
  }

  @ParameterizedTest
  @EnumSource
  void everyWayThroughARecoveryComparesEachSource(Source source) throws IOException {
    for (Policy report : List.of(Policy.REPORT_WITH_DISK, Policy.REPORT_WITHOUT_DISK)) {
      assertThat(List.of(outcome(report, source), outcome(Policy.BUILD, source)))
          .containsAnyOf("reports", "refuses");
    }
    assertThat(outcome(Policy.BUILD_LATE, source)).isEqualTo("reports");
  }

  @Test
  void aCommandCannotLeaveOutASourceThatItsPolicyCompares() {
    assertThatThrownBy(
            () -> Policy.RESTORE.enforce(Map.of(Source.OTHER_REPOSITORY, Optional::empty)))
        .hasMessageContaining(Source.WORK_DIRECTORY.name());
  }
}
