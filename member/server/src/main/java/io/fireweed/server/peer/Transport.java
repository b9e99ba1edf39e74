package io.fireweed.server.peer;

import io.fireweed.raft.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The way to the other members. Any thread may call; nothing waits.
public interface Transport {
  /// For a member that will never have others.
  Transport NONE =
      new Transport() {
        @Override
        public void send(List<Message> messages) {}

        @Override
        public void put(long member, List<String> peerUrls) {}

        @Override
        public void remove(long member) {}

        @Override
        public void replaceAll(Map<Long, List<String>> members) {}

        @Override
        public Optional<Duration> activeFor(long member) {
          return Optional.empty();
        }
      };

  /// Sends messages, each to the member it names. One of type
  /// [io.fireweed.raft.message.LogMessage.InstallSnapshot] only asks for a snapshot: the member's
  /// present state is sent in its place.
  void send(List<Message> messages);

  /// A member is part of the cluster, with these peer URLs from now on.
  void put(long member, List<String> peerUrls);

  /// A member has left for good: nothing is sent to it any more, and it is told so when it calls.
  void remove(long member);

  /// These are the members from now on, by their ids, as after a snapshot from a leader. Whoever
  /// was one before, with the same URLs, is not disturbed.
  void replaceAll(Map<Long, List<String>> members);

  /// {@return for how long messages have been getting through to `member`, nothing if they do not}
  Optional<Duration> activeFor(long member);
}
