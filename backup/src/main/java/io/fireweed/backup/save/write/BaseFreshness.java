package io.fireweed.backup.save.write;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The current users, recipients and etcd release. A change of any of them needs a new base, and
/// causes no watch event.
///
/// A run that finds other users writes a segment that says so, even without rows, and then takes a
/// base. It also takes a base if the head has no `roster`. With etcd 3.4, a new history begins if
/// the metrics or a snapshot have a lower auth revision than the head's `base-users`.
///
/// @param accounts see [AuthState]
/// @param roster see [AuthState#findRoster]
/// @param counted see [AuthState#findRevisionInMetrics]
/// @param recipients a digest of them; nothing without encryption
/// @param release the oldest among the members, such as `3.5`
public record BaseFreshness(
    String accounts,
    Optional<String> roster,
    Optional<Long> counted,
    Optional<String> recipients,
    String release) {
  /// In place of a digest: no one set of recipients reads the base and all after it.
  private static final String MIXED = "mixed";

  public static BaseFreshness of(
      String accounts,
      Optional<Long> counted,
      AnsweringMember member,
      Keys keys,
      Surroundings around) {
    return new BaseFreshness(
        accounts,
        AuthState.findRoster(accounts, member, keys),
        counted,
        keys.findRecipientsDigest(),
        around.versions().values().stream()
            .map(version -> version.replaceFirst("^(\\d+\\.\\d+).*", "$1"))
            .min(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
            .orElse(""));
  }

  /// {@return this for a base amid changes of users, of which the roster may have seen some}
  public BaseFreshness withoutRoster() {
    return new BaseFreshness(accounts, Optional.empty(), counted, recipients, release);
  }

  /// {@return the label of a base that is taken now}
  public Label into(Label base) {
    return base.with("accounts", accounts)
        .withAll("roster", roster.map(digest -> accounts + " " + digest).stream().toList())
        .withAll("recipients", recipients.stream().toList())
        .with("release", release);
  }

  /// {@return the text that describes the current users and roles, for comparison with a head's
  /// base}
  ///
  /// Readers compare it among machines and releases, so it has the roster or the count only where
  /// nothing else would show the change.
  public String accountsSeen(Head head) {
    if (!head.accounts().equals(accounts)) {
      return accounts;
    }
    if (head.findRoster().isPresent() && !head.findRoster().equals(roster)) {
      return accounts + ":" + roster.orElse("");
    }
    // Metrics that fail once do not take back what they have shown.
    return counted
        .or(head::findCountedAuthRevision)
        .filter(now -> head.findBaseUsers().filter(base -> base.authRevision() < now).isPresent())
        .map(now -> accounts + ":" + now)
        .orElse(accounts);
  }

  /// {@return whether the auth revision went back, as when an old copy is started}
  public boolean isBehind(Head head) {
    Optional<Long> saved =
        counted.isPresent()
            ? head.findCountedAuthRevision().or(head::findKnownAuthRevision)
            : head.findAuthRevision();
    return counted
        .or(() -> Head.findAuthRevision(accounts))
        .flatMap(now -> saved.filter(then -> now < then))
        .isPresent();
  }

  /// {@return the head before anything is encrypted to the recipients of now}
  public Head noted(Head head) {
    return head.findRecipients().isEmpty() || head.findRecipients().equals(recipients)
        ? head
        : head.withRecipients(MIXED);
  }

  /// {@return why the head's base is outdated}
  public Optional<String> findReason(Head head) {
    return AuthState.findChange(head.accounts(), accountsSeen(head))
        .or(
            () ->
                roster
                    .filter(_ -> head.findRoster().isEmpty())
                    .map(_ -> "the last one does not tell its users and roles"))
        .or(() -> findOtherRecipients(head))
        .or(
            () ->
                head.findRelease()
                    .filter(then -> !then.equals(release))
                    .map(then -> "etcd changed from " + then + " to " + release));
  }

  private Optional<String> findOtherRecipients(Head head) {
    return head.findRecipients().equals(recipients)
        ? Optional.empty()
        : Optional.of(
            head.findRecipients().isEmpty()
                ? "the last one does not tell its recipients"
                : "the recipients changed");
  }

  /// {@return an alarm for each change that the newest base lacks}
  static List<String> alarms(Head head) {
    return Stream.concat(
            AuthState.findChange(head.accounts(), head.accountsSeen()).stream(),
            head.findRecipients().filter(MIXED::equals).map(_ -> "the recipients changed").stream())
        .map(change -> "no full snapshot was saved since " + change)
        .toList();
  }
}
