package io.fireweed.backup.connect;

import io.fireweed.api.rpc.StatusResponse;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;

/// A member's state right after a linearizable read.
///
/// @param asked every write that was acknowledged before this is at or below `revision`
/// @param answered `revision` existed by then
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
    // Names have milliseconds, which must not lie before the answer.
    Instant answered = clock.instant().plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
    return new LinearizableRead(
        member, asked, revision, answered, member.status(), member.compactRevision(0));
  }

  /// {@return a read that is only compared, and whose times are therefore [Instant#EPOCH]}
  public static LinearizableRead takeUndated(AnsweringMember member) {
    return take(member, InstantSource.fixed(Instant.EPOCH));
  }

  /// {@return the member's compact revision by now}
  public long compactRevisionNow() {
    return member.compactRevision(compactRevision);
  }
}
