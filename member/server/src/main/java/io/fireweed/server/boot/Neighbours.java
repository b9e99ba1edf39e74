package io.fireweed.server.boot;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.server.cluster.PeerQuestions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The other members of a list, asked before this one has begun.
///
/// Where one answer counts they are asked one after the other, in the order of their URLs, as etcd
/// does; where every answer does, all at once, so that silent ones cost their time only once.
final class Neighbours {
  /// One question to the member at a peer URL.
  interface Asking<T> {
    T ask(String url) throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Neighbours.class);

  /// Members that do not answer in this time may not have begun either.
  private static final Duration GLANCE = Duration.ofSeconds(1);

  private final PeerQuestions questions;
  private final List<String> urls;

  private Neighbours(PeerQuestions questions, List<String> urls) {
    this.questions = questions;
    this.urls = urls;
  }

  /// {@return the members of `cluster` besides the one called `self`}
  static Neighbours of(InitialCluster cluster, String self, PeerQuestions questions) {
    return new Neighbours(
        questions,
        cluster.members().entrySet().stream()
            .filter(member -> !member.getKey().equals(self))
            .flatMap(member -> member.getValue().stream())
            .map(PeerUrl::text)
            .sorted()
            .toList());
  }

  /// {@return the cluster as the first of them lists it that answers}
  ///
  /// @param limit for each
  Optional<ListedCluster> firstList(Duration limit) {
    for (String url : urls) {
      try {
        return Optional.of(questions.cluster(url, limit));
      } catch (IOException silent) {
        tell(url, silent);
      }
    }
    return Optional.empty();
  }

  /// Refuses a member that has been here before: without its directory it has forgotten for whom it
  /// voted and what it had acknowledged, so under its old id it could help to lose a write.
  ///
  /// A member has client URLs once it has spoken, and only then.
  ///
  /// @throws RefusedException if any of the others knows client URLs of `self`
  void requireNewcomer(MemberId self, String name, List<String> peerUrls)
      throws InterruptedException {
    for (ListedCluster cluster : all(urls, url -> questions.cluster(url, GLANCE))) {
      requireNewcomer(cluster, self, name, peerUrls);
    }
  }

  /// @throws RefusedException if `cluster` knows client URLs of `self`
  static void requireNewcomer(
      ListedCluster cluster, MemberId self, String name, List<String> peerUrls) {
    Optional<MemberRow> known =
        cluster.members().stream().filter(member -> member.id().equals(self)).findFirst();
    if (known.isPresent() && !known.get().clientUrls().isEmpty()) {
      throw new RefusedException(
          "member " + self + " has already been bootstrapped",
          ("its directory is lost, and with it its votes: let it join as a new member."
                  + " etcdctl member remove %s; etcdctl member add %s --peer-urls=%s;"
                  + " then start it with --initial-cluster-state=existing")
              .formatted(self, name, String.join(",", peerUrls)));
    }
  }

  /// {@return what those say that answer, all asked at the same time}
  static <T> List<T> all(List<String> urls, Asking<T> question) throws InterruptedException {
    try (ExecutorService askers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<T>> tasks = new ArrayList<>();
      urls.forEach(url -> tasks.add(() -> question.ask(url)));
      List<Future<T>> asked = askers.invokeAll(tasks);
      List<T> answers = new ArrayList<>();
      for (int i = 0; i < asked.size(); i++) {
        try {
          answers.add(asked.get(i).get());
        } catch (ExecutionException e) {
          if (!(e.getCause() instanceof IOException silent)) {
            throw new IllegalStateException("asking " + urls.get(i) + " failed", e.getCause());
          }
          tell(urls.get(i), silent);
        }
      }
      return answers;
    }
  }

  private static void tell(String url, IOException silent) {
    LOG.atWarn()
        .addKeyValue("address", url)
        .addKeyValue("error", String.valueOf(silent.getMessage()))
        .log("failed to get cluster response");
  }
}
