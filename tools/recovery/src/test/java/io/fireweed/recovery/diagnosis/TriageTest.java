package io.fireweed.recovery.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each voter is two letters: what it does, and what is known of its disk.
///
/// | first | | second | |
/// |---|---|---|---|
/// | `A` | answers | `s` | sound |
/// | `L` | listens | `?` | unknown |
/// | `X` | is stopped | `e`, `d`, `o` | empty, damaged, outdated |
/// | `-` | is silent | `f`, `n` | full, new |
/// | | | `t`, `m` | too new for etcd, moved to this machine |
@Tag("recovery")
class TriageTest {
  @ParameterizedTest
  @CsvSource({
    "SERVES, A? A? A?, ,",
    "SERVES, A? A? Xs, , MEMBER_STOPPED",
    "SERVES, A? A? X?, , MEMBER_STOPPED",
    "SERVES, A? A? L?, , MEMBER_SILENT",
    "SERVES, A? A? -?, , MEMBER_SILENT",
    "SERVES, A? A? -e, , MEMBER_SILENT",
    "SERVES, A? A? Xe, , DISK_LOST",
    "SERVES, A? A? Xd, , DISK_LOST",
    "SERVES, A? A? Ae, ,",
    "SERVES, A? A? Xt, , ETCD_TOO_OLD",
    "NO_QUORUM, Xt X? X?, , ETCD_TOO_OLD",
    "SERVES, A? A? -m, , MEMBER_SILENT",
    "NO_QUORUM, A? -m -?, , MACHINE_SILENT",
    "SERVES, A? A? A? Xs Xe, , DISK_LOST",
    "SERVES, A? A? A? Xn, , MEMBER_UNSTARTED",
    "SERVES, A? A? A? -n, , MEMBER_UNSTARTED",
    "SERVES, A? A? A? An, ,",
    "SERVES, A? A? Ln, , MEMBER_UNSTARTED",
    "NO_QUORUM, A? Xn, , MEMBER_UNSTARTED",
    "NO_QUORUM, A? A? Xs Xn, , QUORUM_DOWN",
    "NO_QUORUM, A? Xe Xe -n, , QUORUM_LOST",
    "NO_QUORUM, A? Xs Xs, , QUORUM_DOWN",
    "NO_QUORUM, X? X? X?, , QUORUM_DOWN",
    "NO_QUORUM, L? Xe X?, , QUORUM_DOWN",
    "NO_QUORUM, A? X? -?, , QUORUM_DOWN",
    "NO_QUORUM, Xs, , QUORUM_DOWN",
    "NO_QUORUM, A? L? Xe, , NO_LEADER",
    "NO_QUORUM, A? Xe Xe, , QUORUM_LOST",
    "NO_QUORUM, X? Xd Xo, , QUORUM_LOST",
    "NO_QUORUM, A? Xs Xe Xe, , QUORUM_LOST",
    "NO_QUORUM, Xe, , QUORUM_LOST",
    "NO_QUORUM, Xe Xe -?, , MACHINE_SILENT",
    "NO_QUORUM, A? Xe -?, , MACHINE_SILENT",
    "NO_QUORUM, A? -? -?, , MACHINE_SILENT",
    "NO_QUORUM, , ,",
    "NO_QUORUM, Xs Xe Xe, awaited, RECOVERY_WAITING",
    "NO_QUORUM, Xt X? X?, awaited, ETCD_TOO_OLD",
    "SERVES, A? A? X?, awaited, RECOVERY_WAITING",
    "SERVES, A? A?, left-out, RECOVERY_MISSED",
    "SERVES, A? A? Xo, left-out, RECOVERY_MISSED",
    "SERVES, Xe A? A? A?, left-out, DISK_LOST",
    "SERVES, -? A? A? A?, left-out, MEMBER_SILENT",
    "NO_SPACE, A? A?, left-out, DB_FULL",
    "CONTRADICTS_BACKUPS, A? A? A?, , WRONG_DATA",
    "CONTRADICTS_BACKUPS, Xs A? A?, deletion, WRONG_DATA",
    "DISPUTED, A? A? Xe, ,",
    "SERVES, A? A? A?, deletion, KEYS_DELETED",
    "SERVES, A? A? Xs, deletion, MEMBER_STOPPED",
    "NO_SPACE, A? A? A?, deletion, DB_FULL",
    "NO_SPACE, A? A? Xs, , MEMBER_STOPPED",
    "SERVES, A? A? Af, , DISK_FULL",
    "NO_QUORUM, Xf Xf A?, , DISK_FULL",
    "REFUSES_ACCESS, L? L? L?, , ACCESS_REFUSED",
    "REFUSES_ACCESS, , , ACCESS_REFUSED",
    "REFUSES_ACCESS, L? Xe Xe, , QUORUM_LOST"
  })
  void theFactsNameOneSituation(
      Facts.Service service,
      @Nullable String voters,
      @Nullable String more,
      @Nullable Situation expected) {
    Facts facts =
        new Facts(
            service,
            voters(voters == null ? "" : voters),
            "awaited".equals(more) ? List.of("m3") : List.of(),
            "left-out".equals(more) ? List.of("m3") : List.of(),
            "deletion".equals(more));

    assertThat(Triage.decide(facts)).isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest
  @CsvSource({
    "SERVES, A? A? -?, true",
    "SERVES, A? A? L?, false",
    "NO_QUORUM, L? L? L?, false",
    "NO_QUORUM, A? A? Xe, false",
    "NO_QUORUM, L? Xe Xe, true",
    "REFUSES_ACCESS, L? L? L?, true"
  })
  void aDecisionIsNotSureWhileALateAnswerCouldChangeIt(
      Facts.Service service, String voters, boolean isSure) {
    assertThat(Triage.isSure(new Facts(service, voters(voters), List.of(), List.of(), false)))
        .isEqualTo(isSure);
  }

  static List<Facts.Voter> voters(String letters) {
    List<Facts.Voter> voters = new ArrayList<>();
    for (int at = 0; at < letters.length(); at += 3) {
      voters.add(
          new Facts.Voter(
              "m" + (voters.size() + 1),
              List.of(Facts.Reach.values()).get("ALX-".indexOf(letters.charAt(at))),
              List.of(Facts.DiskState.values()).get("s?fedontm".indexOf(letters.charAt(at + 1)))));
    }
    return voters;
  }
}
