package io.fireweed.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What other members may answer, and what is made of it.
@Tag("server")
class PeerQuestionsTest {
  private static final String URL = "http://a:2380";
  private static final Duration LIMIT = Duration.ofSeconds(1);
  private static final Map<String, String> CLUSTER = Map.of("x-etcd-cluster-id", "976f595b5f92714");

  private final MadeAnswers peers = new MadeAnswers();
  private final PeerQuestions questions = new PeerQuestions(peers);

  @Test
  void idsAboveTwoToThe63rdAreReadAsTheyAre() throws Exception {
    peers.at(
        URL,
        "/members",
        200,
        CLUSTER,
        "[{\"id\":18446744073709551615,\"peerURLs\":[\"http://b:2380\"],\"isLearner\":true},"
            + "{\"id\":1426897665330453123,\"peerURLs\":[\"http://a:2380\"],\"name\":\"a\","
            + "\"clientURLs\":[\"http://a:2379\"]}]\n");
    ListedCluster listed = questions.cluster(URL, LIMIT);
    assertThat(listed.id()).isEqualTo(new ClusterId(0x976f595b5f92714L));
    assertThat(listed.members())
        .containsExactly(
            new MemberRow(
                new MemberId(1426897665330453123L),
                List.of(URL),
                MemberRow.Role.VOTER,
                new MemberAttributes("a", List.of("http://a:2379"))),
            new MemberRow(
                new MemberId(-1),
                List.of("http://b:2380"),
                MemberRow.Role.LEARNER,
                MemberAttributes.NONE));
    assertThat(ListedCluster.read(ListedCluster.write(listed.members()).getBytes(), URL))
        .isEqualTo(listed.members());
  }

  @Test
  void aClusterWithoutMembersIsListed() throws Exception {
    peers.at(URL, "/members", 200, CLUSTER, "null\n");
    assertThat(questions.cluster(URL, LIMIT).members()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[",
        "{}",
        "[7]",
        "[{\"id\":1}",
        "[{\"peerURLs\":[]}]",
        "[{\"id\":-1}]",
        "404 page not found\n"
      })
  void whatListsNoMembersIsNoAnswer(String body) {
    peers.at(URL, "/members", 200, CLUSTER, body);
    assertThatIOException().isThrownBy(() -> questions.cluster(URL, LIMIT));
  }

  @Test
  void membersOfNoClusterAreNoAnswer() {
    peers.at(URL, "/members", 200, Map.of(), "[]\n");
    assertThatIOException()
        .isThrownBy(() -> questions.cluster(URL, LIMIT))
        .withMessageContaining("cluster id");
  }

  @Test
  void versionsTellReleaseAndMaker() throws Exception {
    peers.at(
        URL, "/version", 200, Map.of(), "{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"3.4.0\"}");
    assertThat(questions.version(URL, LIMIT))
        .isEqualTo(
            new PeerVersion(
                new EtcdVersion(3, 4, 23),
                Optional.of(new EtcdVersion(3, 4, 0)),
                PeerVersion.Maker.GO));
    peers.at(
        URL,
        "/version",
        200,
        Map.of("x-fireweed", "1"),
        "{\"etcdserver\":\"3.7.0-rc.1\",\"etcdcluster\":\"not_decided\",\"storage\":\"unknown\"}");
    assertThat(questions.version(URL, LIMIT))
        .isEqualTo(
            new PeerVersion(new EtcdVersion(3, 7, 0), Optional.empty(), PeerVersion.Maker.OURS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "[]", "{\"etcdserver\":\"3.5\"}", "404 page not found\n"})
  void whatNamesNoReleaseIsNoAnswer(String body) {
    peers.at(URL, "/version", 200, Map.of(), body);
    assertThatIOException().isThrownBy(() -> questions.version(URL, LIMIT));
  }

  @Test
  void aReleaseThatKnowsNoDowngradeIsInNone() throws Exception {
    peers.at(URL, "/downgrade/enabled", 404, Map.of(), "404 page not found\n");
    assertThat(questions.isDowngrading(URL, LIMIT)).isFalse();
    peers.at(URL, "/downgrade/enabled", 200, CLUSTER, "true");
    assertThat(questions.isDowngrading(URL, LIMIT)).isTrue();
    peers.at(URL, "/downgrade/enabled", 500, CLUSTER, "failed linearized read: timed out\n");
    assertThatIOException().isThrownBy(() -> questions.isDowngrading(URL, LIMIT));
  }

  @Test
  void aMemberThatIsSilentIsAFailure() {
    assertThatIOException()
        .isThrownBy(() -> questions.cluster("http://nobody:2380", LIMIT))
        .isExactlyInstanceOf(IOException.class);
  }
}
