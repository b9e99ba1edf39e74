package io.fireweed.cli.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.api.rpc.MemberAddResponse;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
class MemberAdviceTest {
  private static final Member OLD =
      Member.newBuilder()
          .setID(1)
          .setName("a")
          .addPeerURLs("http://a:2380")
          .addClientURLs("https://a:2379")
          .build();

  @Test
  void aVoterIsWarnedOfWhereNobodyCanBeSpared() {
    MemberAddRequest voter = MemberAddRequest.getDefaultInstance();
    assertThat(MemberAdvice.findWarning(List.of(OLD), voter).orElseThrow())
        .contains("2 of 2", "no writes");
    assertThat(MemberAdvice.findWarning(Collections.nCopies(3, OLD), voter).orElseThrow())
        .contains("3 of 4", "one failure");
    assertThat(MemberAdvice.findWarning(Collections.nCopies(4, OLD), voter)).isEmpty();
    assertThat(MemberAdvice.findWarning(List.of(OLD), voter.toBuilder().setIsLearner(true).build()))
        .isEmpty();
  }

  @Test
  void theCommandLineFollowsTheOtherMembers() {
    assertThat(start("http://b:2380"))
        .contains(
            "--listen-peer-urls=http://0.0.0.0:2380",
            "--advertise-client-urls=https://b:2379",
            "--initial-cluster=a=http://a:2380,b=http://b:2380,ff=http://c:2380",
            "--cert-file")
        .doesNotContain("--peer-cert-file");
    assertThat(start("http://a:2381")).contains("--advertise-client-urls=https://a:2382");
  }

  private static String start(String peerUrl) {
    Member added = Member.newBuilder().setID(2).addPeerURLs(peerUrl).build();
    Member unstarted = Member.newBuilder().setID(255).addPeerURLs("http://c:2380").build();
    return MemberAdvice.start(
            "b",
            MemberAddResponse.newBuilder()
                .setMember(added)
                .addAllMembers(List.of(OLD, added, unstarted))
                .build(),
            List.of())
        .toString();
  }
}
