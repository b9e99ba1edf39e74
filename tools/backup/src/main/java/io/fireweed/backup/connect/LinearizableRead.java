package io.fireweed.backup.connect;

import io.fireweed.api.rpc.StatusResponse;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;

/// A member's state right after a linearizable read.
///
/// @param asked when the read began; every write acknowledged before then is at or below `revision`
/// @param answered a time by which `revision` existed
public record LinearizableRead(
    AnsweringMember member,
    Instant asked,
    long revision,
    Instant answered,
    StatusResponse status,
    long compactRevision) {
  public static LinearizableRead take(AnsweringMember member, InstantSource clock) {
    Instant asked = clock.instant();
    long revision = member.revision();
    // Object names hold times in whole milliseconds. The time is rounded up, so that no name dates
    // a revision before it existed.
    Instant answered = clock.instant().plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
    return new LinearizableRead(
        member, asked, revision, answered, member.status(), member.compactRevision(0));
  }

  /// Makes a linearizable read for a comparison that needs no times. Both times are set to
  /// [Instant#EPOCH].
  public static LinearizableRead takeUndated(AnsweringMember member) {
    return take(member, InstantSource.fixed(Instant.EPOCH));
  }

  /// Asks the member for its current compact revision, which may have risen since the read.
  public long compactRevisionNow() {
    return member.compactRevision(compactRevision);
  }
}
