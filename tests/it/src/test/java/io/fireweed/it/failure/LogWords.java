package io.fireweed.it.failure;

import io.fireweed.fixtures.Eventually;
import io.fireweed.it.cluster.Member;

/// What a member writes into its log from some moment on.
record LogWords(Member member, int from) {
  static LogWords fromNow(Member member) {
    return new LogWords(member, member.running().logText().length());
  }

  long count(String words) {
    return member
        .running()
        .logText()
        .substring(from)
        .lines()
        .filter(line -> line.contains(words))
        .count();
  }

  void await(String words, int times) {
    Eventually.within(
        Member.PATIENCE, () -> words + "\n" + member.lastWords(), () -> count(words) >= times);
  }
}
