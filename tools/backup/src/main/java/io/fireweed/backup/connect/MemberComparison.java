package io.fireweed.backup.connect;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.object.Witness;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds out whether other members are in the same cluster as a reference member.
///
/// The other member is queried between two queries of the reference member, each with a
/// linearizable read. Within one cluster, the other member's revision then lies between the two
/// reference revisions, and it has the same leader and member list, however far it lagged. Nothing
/// is concluded from a failed read, or from a leader or list that changed meanwhile. So elections,
/// membership changes, restarts and learners raise no alarm.
public final class MemberComparison {
  /// Two members must disagree this many times in a row, because the fields of a status are not
  /// read at one instant.
  private static final int ROUNDS = 3;

  /// The time limit for a linearizable read. It is short, because a member that is cut off blocks
  /// the read until the limit.
  private static final Duration READ_LIMIT = Duration.ofSeconds(3);

  private final AnsweringMember own;
  private final Set<Endpoint> denying = new HashSet<>();

  private record View(long revision, long leader, long term, Map<Long, String> names) {
    Set<Long> members() {
      return names.keySet();
    }

    /// The id is shown too, because the members of two clusters often have the same names.
    String title(long member) {
      String name = names.getOrDefault(member, "");
      return (name.isEmpty() ? "" : name + "=") + new MemberId(member);
    }

    List<String> titles() {
      return members().stream().map(this::title).sorted().toList();
    }
  }

  public sealed interface Result {}

  public record Agrees() implements Result {}

  /// The result that two members are not in the same cluster.
  ///
  /// @param subjects what the members disagree about, such as "the revision (7 and 9)"
  public record Disagrees(String subjects) implements Result {}

  public record Undecided() implements Result {}

  public MemberComparison(AnsweringMember own) {
    this.own = own;
  }

  public Result compare(AnsweringMember other) {
    for (int round = 1; ; round++) {
      Optional<View> before = findView(own);
      Optional<View> theirs = before.flatMap(_ -> findView(other));
      Optional<View> after = theirs.flatMap(_ -> findView(own));
      if (after.isEmpty()) {
        return new Undecided();
      }
      List<String> differences =
          differences(before.orElseThrow(), theirs.orElseThrow(), after.get());
      if (differences.isEmpty() && isCopy(other, before.orElseThrow())) {
        differences.add("the keys at revision " + before.orElseThrow().revision());
      }
      if (differences.isEmpty()) {
        return theirs.orElseThrow().leader() == after.get().leader()
            ? new Agrees()
            : new Undecided();
      }
      if (round == ROUNDS) {
        return new Disagrees(String.join(", ", differences));
      }
    }
  }

  /// {@return the endpoints that have denied a read so far}
  public Set<Endpoint> denying() {
    return Set.copyOf(denying);
  }

  /// {@return whether two addresses lead to diverged copies of a cluster with one member} The
  /// copies have the same member id and leader, and may have the same revision, so their hashes are
  /// compared.
  private boolean isCopy(AnsweringMember other, View view) {
    if (other.id() != own.id() || view.members().size() > 1 || !own.isSmall()) {
      return false;
    }
    Optional<Witness> here = MemberHashCheck.ask(own, view.revision());
    Optional<Witness> there = MemberHashCheck.ask(other, view.revision());
    return here.isPresent()
        && there.isPresent()
        && !here.equals(there)
        && here.equals(MemberHashCheck.ask(own, view.revision()));
  }

  private Optional<View> findView(AnsweringMember member) {
    try {
      long revision = member.revision(READ_LIMIT);
      StatusResponse status = member.status();
      return Optional.of(
          new View(
              revision,
              status.getLeader(),
              status.getRaftTerm(),
              LiveCluster.listedBy(member).stream()
                  .collect(Collectors.toMap(Member::getID, Member::getName, (first, _) -> first))));
    } catch (RefusedException denied) {
      denying.add(member.endpoint());
      return Optional.empty();
    } catch (MemberFailure silent) {
      return Optional.empty();
    }
  }

  private static List<String> differences(View before, View theirs, View after) {
    List<String> differences = new ArrayList<>();
    if (before.members().equals(after.members()) && !theirs.members().equals(after.members())) {
      differences.add("the members (" + after.titles() + " and " + theirs.titles() + ")");
    }
    if (before.leader() == after.leader()
        && before.term() == after.term()
        && after.leader() != 0
        && theirs.leader() != 0
        && theirs.leader() != after.leader()) {
      differences.add(
          "the leader ("
              + after.title(after.leader())
              + " and "
              + theirs.title(theirs.leader())
              + ")");
    }
    if (theirs.revision() < before.revision() || theirs.revision() > after.revision()) {
      differences.add("the revision (" + after.revision() + " and " + theirs.revision() + ")");
    }
    return differences;
  }
}
