package io.fireweed.server.cluster;

import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.server.member.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks all other members at the same time which release they are.
public final class VersionSurvey {
  private static final Logger LOG = LoggerFactory.getLogger(VersionSurvey.class);

  private final Member member;
  private final PeerQuestions questions;
  private final Duration limit;
  private final Executor threads;

  /// What the others said.
  ///
  /// @param answers by member, nothing for one that gave none
  public record Outcome(Map<MemberId, Optional<PeerVersion>> answers) {
    public Outcome {
      answers = Map.copyOf(answers);
    }

    /// {@return whether every other member answered}
    public boolean isComplete() {
      return answers.values().stream().allMatch(Optional::isPresent);
    }

    /// {@return the cluster's version, as far as somebody knows one}
    public Optional<EtcdVersion> cluster() {
      return answers.values().stream()
          .flatMap(Optional::stream)
          .flatMap(answer -> answer.cluster().stream())
          .max(Comparator.naturalOrder());
    }

    /// {@return the releases of etcd's own members, as far as they answered}
    public List<EtcdVersion> ofGo() {
      return answers.values().stream()
          .flatMap(Optional::stream)
          .filter(answer -> answer.maker() == PeerVersion.Maker.GO)
          .map(PeerVersion::server)
          .sorted()
          .toList();
    }
  }

  /// @param limit for each member
  /// @param threads gives every task a thread of its own, for it may wait for seconds
  public VersionSurvey(Member member, PeerQuestions questions, Duration limit, Executor threads) {
    this.member = member;
    this.questions = questions;
    this.limit = limit;
    this.threads = threads;
  }

  /// Asks, and waits for the slowest. Blocks the caller.
  public Outcome take() {
    List<MemberRow> others =
        member.state().look(tables -> tables.members().members()).stream()
            .filter(row -> row.id().value() != member.id())
            .toList();
    List<CompletableFuture<Optional<PeerVersion>>> asked = new ArrayList<>();
    for (MemberRow other : others) {
      asked.add(OwnThread.run(threads, () -> ask(other)));
    }
    Map<MemberId, Optional<PeerVersion>> answers = new TreeMap<>();
    for (int i = 0; i < asked.size(); i++) {
      answers.put(others.get(i).id(), asked.get(i).join());
    }
    return new Outcome(answers);
  }

  private Optional<PeerVersion> ask(MemberRow other) {
    for (String url : other.peerUrls()) {
      try {
        return Optional.of(questions.version(url, limit));
      } catch (IOException silent) {
        LOG.atDebug()
            .addKeyValue("remote-member-id", other.id())
            .addKeyValue("address", url + "/version")
            .setCause(silent)
            .log("failed to get version");
      }
    }
    return Optional.empty();
  }
}
