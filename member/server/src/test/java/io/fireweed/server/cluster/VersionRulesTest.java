package io.fireweed.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberId;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which version a cluster gets, and in which form it is written, by who stands in it.
///
/// Members are listed as `3.5.30` for one of etcd's own, `ours`, and `-` for one that is silent.
@Tag("server")
class VersionRulesTest {
  private static final EtcdVersion V3_7 = new EtcdVersion(3, 7, 0);

  private static VersionSurvey.Outcome survey(String members) {
    Map<MemberId, Optional<PeerVersion>> answers = new HashMap<>();
    if (!members.equals("none")) {
      Arrays.stream(members.split(" "))
          .forEach(text ->
              answers.put(
                  new MemberId(answers.size() + 2),
                  switch (text) {
                    case "-" -> Optional.empty();
                    case "ours" ->
                        Optional.of(
                            new PeerVersion(
                                Release.SERVER, Optional.empty(), PeerVersion.Maker.OURS));
                    default ->
                        Optional.of(
                            new PeerVersion(
                                version(text).orElseThrow(),
                                Optional.empty(),
                                PeerVersion.Maker.GO));
                  }));
    }
    return new VersionSurvey.Outcome(answers);
  }

  private static Optional<EtcdVersion> version(String text) {
    return text.equals("none") ? Optional.empty() : EtcdVersion.find(text);
  }

  @ParameterizedTest
  @CsvSource({
    // cluster, members, downgrade, wanted, next
    "none, none, none, none, 3.7.0",
    "none, ours ours, none, none, 3.7.0",
    "none, ours -, none, none, 3.0.0",
    "none, 3.4.23 3.5.30, none, none, 3.4.0",
    "none, 3.5.30 -, none, none, 3.0.0",
    "3.0.0, 3.5.30 -, none, none, none",
    "3.0.0, 3.5.30 ours, none, none, 3.5.0",
    "3.0.0, ours ours, none, none, 3.7.0",
    "3.5.0, ours ours, none, none, none",
    "3.5.0, ours ours, none, 3.6.0, 3.6.0",
    "3.6.0, ours ours, none, 3.6.0, none",
    "3.7.0, ours ours, none, 3.6.0, none",
    "3.5.0, ours -, none, 3.6.0, none",
    "3.4.0, 3.5.30 3.5.30, none, none, 3.5.0",
    "3.4.0, 3.5.30 3.4.23, none, 3.6.0, none",
    "3.5.0, 3.8.1, none, none, 3.7.0",
    "3.7.0, ours, 3.6.0, none, 3.6.0",
    "3.7.0, -, 3.6.0, none, 3.6.0",
    "3.6.0, ours, 3.6.0, none, none",
    "3.5.0, ours, 3.4.0, none, none"
  })
  void theVersionFollowsFromTheMembers(
      String cluster, String members, String downgrade, String wanted, String next) {
    ClusterVersionRule rule = new ClusterVersionRule(V3_7, version(wanted));
    assertThat(rule.next(version(cluster), version(downgrade), survey(members)))
        .isEqualTo(version(next));
  }

  @ParameterizedTest
  @CsvSource({
    // cluster, members, form
    "none, none, V3",
    "3.4.0, none, V2",
    "3.4.0, 3.5.30 3.5.30, V2",
    "3.5.0, 3.5.30 -, V3",
    "3.5.0, ours -, V3",
    "3.4.0, ours -, V2",
    "none, 3.4.23 -, V2",
    "3.0.0, 3.4.23 3.5.30, V2",
    "3.0.0, 3.5.30 -, V2",
    "none, 3.5.30 ours, V3",
    "none, ours ours, V3",
    "none, 3.6.14 -, V3",
    "none, 3.7.1 -, V3",
    "none, ours -, V2"
  })
  void entriesTakeTheFormThatAllCanRead(String cluster, String members, EntryForm form) {
    assertThat(EntryForm.of(survey(members), version(cluster))).isEqualTo(form);
  }

  @Test
  void theDbOfALaterReleaseIsRefused() {
    Release.requireNotNewer(Path.of("db"), EtcdVersion.find("3.7.0"));
    assertThatThrownBy(() -> Release.requireNotNewer(Path.of("db"), EtcdVersion.find("3.8.0")))
        .hasMessageContaining("invalid downgrade");
  }
}
