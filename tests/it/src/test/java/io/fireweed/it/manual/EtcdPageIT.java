package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.TestTier;
import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the commands of `docs/server/operate.md` from the first to the last.
@Tag("manual")
@Tag("release")
class EtcdPageIT {
  private static final Page PAGE = Page.of("docs/server/operate.md");

  static List<Arguments> programs() {
    return TestTier.cases(
        List.of(Arguments.of(Kind.GO_FROM_3_5, Kind.OURS)),
        List.of(
            Arguments.of(Kind.OURS, Kind.OURS),
            Arguments.of(Kind.OURS, Kind.GO_FROM_3_5),
            Arguments.of(Kind.GO_FROM_3_5, Kind.GO_FROM_3_5)));
  }

  /// @param before runs the members until the page migrates them
  @ParameterizedTest
  @MethodSource("programs")
  void everyCommandOfThePageWorks(Kind before, Kind after, @TempDir Path folder) throws Exception {
    try (Operator operator = new Operator(folder)) {
      operator.install(before, before);
      operator.follow(PAGE, "Set up a cluster");
      operator.follow(PAGE, "Add a member");
      operator.follow(PAGE, "Remove a member");
      operator.follow(PAGE, "Replace a member that lost its data");
      operator.follow(PAGE, "Move the leader");
      if (before == Kind.OURS && after != Kind.OURS) {
        EmergencyPageIT.lowerVersion(operator);
      }
      operator.install(after, after);
      operator.follow(PAGE, "Migrate from upstream etcd, and back");
      assertThat(operator.follow(PAGE, "Back up and restore")).endsWith("greeting\nhello\n");
      assertThat(operator.follow(PAGE, "Metrics and health")).contains("\"health\":\"true\"");
    }
  }
}
