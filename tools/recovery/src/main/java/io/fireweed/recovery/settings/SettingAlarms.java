package io.fireweed.recovery.settings;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides when a wrong setting becomes an alarm.
///
/// The members and all configurations cannot change at the same moment. So a mismatch right after a
/// change of members or their URLs is only a warning, until the operator has had time to edit every
/// machine.
public final class SettingAlarms {
  private static final Duration TIME_TO_EDIT = Duration.ofMinutes(10);

  /// The note with the time, in milliseconds, at which a run last saw the member list change.
  private static final String CHANGED = "members-changed";

  /// The note with a wrong setting that is no alarm yet.
  private static final String PENDING = "pending-setting";

  private SettingAlarms() {}

  /// @param head the head with the members and alarms of the previous run
  /// @param flaws what this run has found
  public static Head raise(Head head, MemberListing seen, List<Finding> flaws) {
    List<Alarm> wrong =
        flaws.stream()
            .map(flaw -> new Alarm(Alarm.Kind.SETTING, flaw.code(), flaw.message()))
            .toList();
    Set<Long> before = SettingsCheck.checkedMembers(head);
    Set<Long> ids = seen.members().stream().map(Member::getID).collect(Collectors.toSet());
    List<String> urls = seen.urls();
    boolean hasChanged =
        (!before.isEmpty() && !before.equals(ids))
            || haveUrlsChanged(head.notes(Head.CHECKED_URL), urls);
    long nowMillis = head.reached().toEpochMilli();
    List<String> recent =
        hasChanged
            ? List.of(Long.toString(nowMillis))
            : head.notes(CHANGED).stream()
                .filter(time ->
                    time.matches("\\d{1,18}")
                        && Math.abs(nowMillis - Long.parseLong(time)) < TIME_TO_EDIT.toMillis())
                .toList();
    Map<Boolean, List<String>> byPending =
        wrong.stream()
            .collect(
                Collectors.partitioningBy(
                    alarm -> !recent.isEmpty() && !isRaised(alarm, head),
                    Collectors.mapping(Alarm::stored, Collectors.toList())));
    return head.withNotes(CHANGED, recent)
        .withNotes(PENDING, byPending.getOrDefault(true, List.of()))
        .withNotes(Head.CHECKED_URL, urls)
        .withAlarms(Alarm.Kind.SETTING, byPending.getOrDefault(false, List.of()));
  }

  /// The alarm about members that were left out changes its text with each member that joins.
  private static boolean isRaised(Alarm alarm, Head head) {
    return head.alarms().stream()
        .anyMatch(raised ->
            raised.equals(alarm)
                || (raised.code() == Code.MEMBER_LEFT_OUT && alarm.code() == raised.code()));
  }

  /// A recovery gives all members new ids. It counts as a change only if it brings a new URL, so
  /// that a member which the recovery has left out raises its alarm at once.
  ///
  /// @param checked each member's id with each of its URLs, as the last check saw them
  private static boolean haveUrlsChanged(List<String> checked, List<String> now) {
    if (checked.isEmpty()) {
      return false;
    }
    boolean isRecovered = Collections.disjoint(ids(checked), ids(now));
    return isRecovered ? !urls(checked).containsAll(urls(now)) : !checked.equals(now);
  }

  private static List<String> ids(List<String> notes) {
    return notes.stream().map(note -> note.split(" ", 2)[0]).toList();
  }

  private static List<String> urls(List<String> notes) {
    return notes.stream().map(note -> note.substring(note.indexOf(' ') + 1)).toList();
  }

  /// {@return every wrong setting that the last run has found}
  public static List<Alarm> withPending(Head head) {
    return Stream.concat(
            head.alarms().stream().filter(alarm -> alarm.kind() == Alarm.Kind.SETTING),
            head.notes(PENDING).stream().map(text -> Alarm.read(Alarm.Kind.SETTING, text, head)))
        .toList();
  }
}
