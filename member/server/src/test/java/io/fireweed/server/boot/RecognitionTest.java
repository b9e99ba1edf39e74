package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.server.cluster.MadeAnswers;
import io.fireweed.server.cluster.PeerQuestions;
import io.fireweed.server.config.MemberConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members 1 and 2 founded a cluster with 3, which has never begun. 4 came later.
@Tag("server")
class RecognitionTest {
  private static final String FIRST = "http://127.0.0.1:12381";
  private static final String SECOND = "http://127.0.0.1:12382";
  private static final String THIRD = "http://127.0.0.1:12383";
  private static final String MOVED = "http://127.0.0.1:12384";
  private static final Map<String, String> CLUSTER = Map.of("x-etcd-cluster-id", "9");

  private final MadeAnswers others = new MadeAnswers();
  private Recognition recognition;

  @BeforeEach
  void begin() {
    recognition =
        new Recognition(
            MemberConfig.of("--name=m3", "--initial-advertise-peer-urls=" + THIRD),
            new MemberId(3),
            () ->
                List.of(
                    MemberRow.voter(new MemberId(1), List.of(FIRST), "m1"),
                    MemberRow.voter(new MemberId(2), List.of(SECOND), "m2"),
                    MemberRow.voter(new MemberId(3), List.of(THIRD), "m3")),
            sender -> sender == 4 ? List.of(MOVED) : List.of(),
            new PeerQuestions(others));
  }

  private static String member(int id, String url, boolean hasSpoken) {
    return "{\"id\":%d,\"peerURLs\":[\"%s\"]%s}"
        .formatted(id, url, hasSpoken ? ",\"clientURLs\":[\"http://127.0.0.1:12379\"]" : "");
  }

  private void lists(String url, String... members) {
    others.at(url, "/members", 200, CLUSTER, "[" + String.join(",", members) + "]\n");
  }

  @Test
  void theSenderKnows() {
    lists(FIRST, member(1, FIRST, false), member(3, THIRD, false));
    assertThatCode(() -> recognition.ask(1)).doesNotThrowAnyException();
    lists(FIRST, member(1, FIRST, true), member(3, THIRD, true));
    assertThatThrownBy(() -> recognition.ask(1)).isInstanceOf(RefusedException.class);
  }

  @Test
  void aSenderThatCameLaterIsKnownToTheFounders() {
    lists(SECOND, member(2, SECOND, true), member(3, THIRD, false), member(4, MOVED, true));
    assertThatCode(() -> recognition.ask(4)).doesNotThrowAnyException();
  }

  @Test
  void aSenderThatMovedIsKnownToTheOthers() {
    lists(SECOND, member(1, MOVED, true), member(2, SECOND, true), member(3, THIRD, true));
    assertThatThrownBy(() -> recognition.ask(1)).isInstanceOf(RefusedException.class);
  }

  /// It may have lost its directory as well.
  @Test
  void whoDoesNotKnowTheSenderEitherDoesNotCount() {
    lists(SECOND, member(1, FIRST, false), member(2, SECOND, false), member(3, THIRD, false));
    assertThatThrownBy(() -> recognition.ask(1))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("knows member 1");
  }

  @Test
  void aSenderThatCameLaterIsAskedWhenTheFoundersAreGone() {
    lists(MOVED, member(3, THIRD, false), member(4, MOVED, true));
    assertThatCode(() -> recognition.ask(4)).doesNotThrowAnyException();
    lists(MOVED, member(3, THIRD, true), member(4, MOVED, true));
    assertThatThrownBy(() -> recognition.ask(4)).isInstanceOf(RefusedException.class);
  }
}
