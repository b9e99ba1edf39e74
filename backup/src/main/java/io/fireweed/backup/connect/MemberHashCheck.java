package io.fireweed.backup.connect;

import io.fireweed.archive.object.Witness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// The result of comparing the members' HashKV with the saved rows at one revision.
///
/// @param witness the one to store
/// @param dissenters the members whose HashKV differs
public record MemberHashCheck(
    Witness witness, Witness.Verdict verdict, List<AnsweringMember> dissenters) {
  /// Asks one member after another, until one agrees that gave none of the rows, or two do.
  ///
  /// @param sources the members that gave segments: alone, one would only confirm its own damage
  /// @param comparison with the saved rows; nothing where it cannot tell
  /// @return nothing if no member has that revision any more
  public static Optional<MemberHashCheck> perform(
      LiveCluster cluster,
      long baseMember,
      Set<Long> sources,
      long revision,
      Function<Witness, Optional<Boolean>> comparison) {
    return perform(cluster, baseMember, sources, member -> ask(member, revision), comparison);
  }

  /// The same with another way to get each member's hash.
  public static Optional<MemberHashCheck> perform(
      LiveCluster cluster,
      long baseMember,
      Set<Long> sources,
      Function<AnsweringMember, Optional<Witness>> hashes,
      Function<Witness, Optional<Boolean>> comparison) {
    List<AnsweringMember> dissenters = new ArrayList<>();
    Optional<Witness> dissent = Optional.empty();
    Optional<Witness> assent = Optional.empty();
    for (AnsweringMember member :
        cluster.voters().stream()
            .sorted(
                Comparator.comparing((AnsweringMember one) -> one.id() == baseMember)
                    .thenComparing(one -> sources.contains(one.id())))
            .toList()) {
      Optional<Witness> witness = hashes.apply(member);
      if (witness.isEmpty()) {
        continue;
      }
      Optional<Boolean> agrees = comparison.apply(witness.get());
      if (agrees.isEmpty()) {
        witness = Optional.of(renewed(member, witness.get()));
        agrees = comparison.apply(witness.get());
      }
      if (agrees.isEmpty()) {
        if (dissent.isEmpty()) {
          return Optional.of(new MemberHashCheck(witness.get(), Witness.Verdict.OPEN, dissenters));
        }
      } else if (!agrees.get()) {
        dissenters.add(member);
        dissent = dissent.isPresent() ? dissent : witness;
      } else if (assent.isPresent()
          || (member.id() != baseMember && !sources.contains(member.id()))) {
        return Optional.of(
            new MemberHashCheck(assent.orElse(witness.get()), Witness.Verdict.EQUAL, dissenters));
      } else {
        assent = witness;
      }
    }
    return dissent.isPresent()
        ? Optional.of(new MemberHashCheck(dissent.get(), Witness.Verdict.DIFFERS, dissenters))
        : assent.map(
            witness ->
                new MemberHashCheck(
                    witness,
                    witness.member() == baseMember ? Witness.Verdict.ALONE : Witness.Verdict.EQUAL,
                    dissenters));
  }

  /// {@return a member's HashKV, if it answers and has that revision}
  public static Optional<Witness> ask(AnsweringMember member, long revision) {
    try {
      return member.revision() < revision ? Optional.empty() : member.findHash(revision);
    } catch (MemberFailure silent) {
      return Optional.empty();
    }
  }

  private static Witness renewed(AnsweringMember member, Witness told) {
    try {
      return member.findHashSince(told).orElse(told);
    } catch (MemberFailure silent) {
      return told;
    }
  }
}
