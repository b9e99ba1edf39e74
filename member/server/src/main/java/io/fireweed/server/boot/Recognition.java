package io.fireweed.server.boot;

import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.server.cluster.PeerQuestions;
import io.fireweed.server.config.MemberConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Asks a cluster whether it knows a member from before.
///
/// Whoever sent something knows best. Its address may have changed since this member's list was
/// made: then the others count who know it. One that came later is on no list here, and is asked
/// where it says it is, since all founders may be gone.
final class Recognition implements NewcomerGate.Question {
  private static final Duration GLANCE = Duration.ofSeconds(1);

  private final MemberConfig config;
  private final MemberId self;
  private final Supplier<List<MemberRow>> founders;
  private final LongFunction<List<String>> strangers;
  private final PeerQuestions questions;

  /// @param founders as the log of this member lists them, once it is applied
  /// @param strangers the peer URLs of a sender that is none of them
  Recognition(
      MemberConfig config,
      MemberId self,
      Supplier<List<MemberRow>> founders,
      LongFunction<List<String>> strangers,
      PeerQuestions questions) {
    this.config = config;
    this.self = self;
    this.founders = founders;
    this.strangers = strangers;
    this.questions = questions;
  }

  @Override
  public void ask(long sender) throws IOException, InterruptedException {
    List<MemberRow> known = founders.get();
    if (answer(urls(known.stream().filter(row -> row.id().value() == sender))).isEmpty()) {
      Stream<MemberRow> others = known.stream().filter(row -> !row.id().equals(self));
      List<ListedCluster> answers =
          answer(
              Stream.concat(urls(others).stream(), strangers.apply(sender).stream())
                  .distinct()
                  .toList());
      if (answers.stream().noneMatch(cluster -> hasSpoken(cluster, sender))) {
        throw new IOException("nobody answers who knows member " + new MemberId(sender));
      }
    }
  }

  /// {@return what those say that answer, none of whom knows this member}
  private List<ListedCluster> answer(List<String> urls) throws InterruptedException {
    List<ListedCluster> answers = Neighbours.all(urls, url -> questions.cluster(url, GLANCE));
    List<String> own = config.urls().advertisePeer().stream().map(PeerUrl::text).toList();
    for (ListedCluster cluster : answers) {
      Neighbours.requireNewcomer(cluster, self, config.name(), own);
    }
    return answers;
  }

  private static List<String> urls(Stream<MemberRow> members) {
    return members.map(MemberRow::peerUrls).flatMap(Collection::stream).toList();
  }

  private static boolean hasSpoken(ListedCluster cluster, long member) {
    return cluster.members().stream()
        .anyMatch(row -> row.id().value() == member && !row.clientUrls().isEmpty());
  }
}
