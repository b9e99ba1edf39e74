package io.fireweed.recovery.probe;

import io.fireweed.archive.object.Head;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.client.MemberV2Api;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Records in a head whether the cluster has keys of the v2 API, so that a recovery can say that
/// they are lost even if no disk survives.
///
/// While the API is closed, a member is asked only every ten minutes.
public final class V2KeysNote {
  private static final String NOTE = "v2-keys";
  private static final String PRESENT = "present";
  private static final String NONE_AT = "none ";
  private static final Duration MEMORY = Duration.ofMinutes(10);

  private V2KeysNote() {}

  /// {@return whether an etcd version or release can hold such keys}
  public static boolean isPossibleIn(String version) {
    return version.matches("3\\.[0-5](\\..*)?");
  }

  public static boolean saysPresent(Head head) {
    return head.notes(NOTE).contains(PRESENT);
  }

  /// {@return the head with a member's current answer, if it is time to ask again}
  public static Head recordIn(Head head, MemberListing seen, TlsFiles tls) {
    Optional<MemberListing.Answer> old =
        seen.answers().stream().filter(answer -> isPossibleIn(answer.version())).findFirst();
    if (old.isEmpty()) {
      return head.withNotes(NOTE, List.of());
    }
    if (hasRecentlySeenNone(head)) {
      return head;
    }
    MemberV2Api.Listing root;
    try {
      root = new MemberV2Api(old.get().endpoint(), tls).listRoot();
    } catch (IOException unanswered) {
      root = saysPresent(head) ? MemberV2Api.Listing.KEYS : MemberV2Api.Listing.CLOSED;
    }
    return head.withNotes(
        NOTE,
        switch (root) {
          case KEYS -> List.of(PRESENT);
          case EMPTY -> List.of();
          case CLOSED -> List.of(NONE_AT + head.reached().toEpochMilli());
        });
  }

  private static boolean hasRecentlySeenNone(Head head) {
    return head.notes(NOTE).stream()
        .filter(line -> line.matches(NONE_AT + "\\d{1,18}"))
        .map(line -> Instant.ofEpochMilli(Long.parseLong(line.substring(NONE_AT.length()))))
        .anyMatch(asked -> Duration.between(asked, head.reached()).abs().compareTo(MEMORY) < 0);
  }
}
