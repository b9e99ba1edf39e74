package io.fireweed.archive.capture;

import io.fireweed.archive.object.Witness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// What the members say to the saved rows at one revision.
///
/// @param witness the one to store
/// @param dissenters members whose HashKV is another
record Hearing(Witness witness, Witness.Verdict verdict, List<LiveMember> dissenters) {
  /// Asks one member after another until one agrees; that of the base only if no other answers.
  ///
  /// @param comparison with the saved rows; nothing where it cannot tell
  /// @return nothing if no member has that revision any more
  static Optional<Hearing> hold(
      LiveCluster cluster,
      long baseMember,
      long revision,
      Function<Witness, Optional<Boolean>> comparison) {
    List<LiveMember> dissenters = new ArrayList<>();
    Optional<Witness> dissent = Optional.empty();
    for (LiveMember member :
        cluster.voters().stream()
            .sorted(Comparator.comparing(one -> one.id() == baseMember))
            .toList()) {
      boolean isOwn = member.id() == baseMember;
      Optional<Witness> witness =
          isOwn && dissent.isPresent() ? Optional.empty() : ask(member, revision);
      if (witness.isEmpty()) {
        continue;
      }
      Optional<Boolean> agrees = comparison.apply(witness.get());
      if (agrees.orElse(true)) {
        return Optional.of(
            new Hearing(
                witness.get(),
                agrees.isEmpty()
                    ? Witness.Verdict.OPEN
                    : isOwn ? Witness.Verdict.ALONE : Witness.Verdict.EQUAL,
                dissenters));
      }
      dissenters.add(member);
      dissent = witness;
    }
    return dissent.map(witness -> new Hearing(witness, Witness.Verdict.DIFFERS, dissenters));
  }

  private static Optional<Witness> ask(LiveMember member, long revision) {
    try {
      return member.revision() < revision ? Optional.empty() : member.findHash(revision);
    } catch (MemberFailure silent) {
      return Optional.empty();
    }
  }
}
