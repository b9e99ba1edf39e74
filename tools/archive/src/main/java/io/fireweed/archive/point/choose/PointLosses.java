package io.fireweed.archive.point.choose;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.GenerationDoubts;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.UnlinkedHistories;
import io.fireweed.archive.health.LatestPointLosses;
import io.fireweed.archive.health.RevisionDates;
import io.fireweed.archive.health.RollbackWarning;
import io.fireweed.archive.health.StaleUsersCheck;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Collects the ways in which a chosen point falls short of what was asked for. A point with a loss
/// is still built, but counts as incomplete.
public final class PointLosses {
  private final UsableObjects usable;
  private final Catalog catalog;
  private final ClusterGeneration generation;
  private final ClusterGenerations generations;
  private final PointRequest request;
  private final Moment moment;
  private final Set<String> foreignPaths;

  PointLosses(
      UsableObjects usable,
      ClusterGenerations generations,
      PointRequest request,
      Set<String> foreignPaths) {
    this.usable = usable;
    this.catalog = usable.catalog();
    this.generation = usable.generation();
    this.generations = generations;
    this.request = request;
    this.moment = request.targetIn(generation);
    this.foreignPaths = foreignPaths;
  }

  /// {@return a message for each loss of the point that a plan builds}
  ///
  /// @param baseAccounts the summary of the users and roles in the plan's base
  /// @param hasOtherAccounts whether the plan's segments have recorded other users or roles
  public List<String> of(ReplayPlan plan, String baseAccounts, boolean hasOtherAccounts)
      throws IOException {
    BackupChain chain = plan.chain();
    long revision = plan.revision();
    UserChangeCheck users = new UserChangeCheck(catalog, chain, baseAccounts);
    List<String> losses = new ArrayList<>(splits(revision));
    losses.addAll(inNewerHistories(revision));
    findYounger().ifPresent(losses::add);
    if (request.pin().isPresent()) {
      users.findUnpinned(request.pin().get(), generation).ifPresent(losses::add);
    }
    long wanted = moment instanceof Moment.Latest ? generation.lastRevision() : revision;
    usable.disputes().strays().stream()
        .filter(stray -> stray.concerns(chain, wanted))
        .forEach(stray -> losses.add(stray.told()));
    boolean lacksAccounts = hasOtherAccounts;
    switch (moment) {
      case Moment.Latest _ -> {
        LatestPointLosses latest = new LatestPointLosses(catalog, generation, chain, revision);
        losses.addAll(latest.losses());
        lacksAccounts |= latest.lacksAccounts(baseAccounts);
      }
      case Moment.Proven _ -> findLostProof(revision).ifPresent(losses::add);
      case Moment.AtTime(Instant time) -> findGapAt(time, revision).ifPresent(losses::add);
      case Moment.AtRevision _, Moment.Pinned _ -> {}
    }
    if (!(moment instanceof Moment.Latest)) {
      new UnlinkedHistories(generations).findUncompared(generation, chain).ifPresent(losses::add);
    }
    if (lacksAccounts) {
      losses.add(users.describeKnownChange(moment, revision));
    } else {
      losses.addAll(users.possibleChanges());
    }
    StaleUsersCheck stale = new StaleUsersCheck(catalog, generation);
    plan.ticks().flatMap(stale::findInTicks).ifPresent(losses::add);
    if (losses.isEmpty() && moment instanceof Moment.AtTime(Instant time)) {
      stale.findAt(time, revision, chain).ifPresent(losses::add);
    }
    return losses;
  }

  private Optional<String> findLostProof(long revision) {
    return generation.folders().stream()
        .flatMap(folder -> Stream.concat(folder.witnesses().stream(), folder.gone().stream()))
        .filter(name -> name.has(Witness.Verdict.EQUAL) && name.to() > revision)
        .max(ObjectName.ORDER)
        .map(name -> "revision " + name.to() + " was confirmed, but only " + revision + " is now");
  }

  private Optional<String> findGapAt(Instant time, long revision) {
    if (ExpiredPoint.find(usable, time).isPresent()) {
      return Optional.of("the backups of " + time + " have expired" + toldAge(revision));
    }
    if (generation.lastRevision() > revision
        && new RevisionByTime(usable).findNext(revision, time).isEmpty()
        && generation.data().noneMatch(name -> name.to() == revision && name.isAt(time))) {
      return Optional.of(
          "the revisions after %s are missing or have no time, and %s may lie among them%s"
              .formatted(revision, time, toldAge(revision)));
    }
    return Optional.empty();
  }

  private String toldAge(long revision) {
    return new RevisionDates(generation.folders())
        .findLastUpTo(revision)
        .map(time -> "; this point is the state of " + time.truncatedTo(ChronoUnit.SECONDS))
        .orElse("");
  }

  /// {@return the losses that [SplitLosses] finds}
  public List<String> splits(long revision) throws IOException {
    return new SplitLosses(catalog, generation, moment, request.history()).splits(revision);
  }

  /// {@return the losses that [NewerHistoryCheck] finds, if the end of the generation was asked
  /// for}
  public List<String> inNewerHistories(long revision) throws IOException {
    return moment instanceof Moment.Latest
        ? new NewerHistoryCheck(catalog, generation, request, foreignPaths).losses(revision)
        : List.of();
  }

  /// {@return a message if no history was named, and the generation may be a wiped cluster or a
  /// clone}
  Optional<String> findYounger() throws IOException {
    return request.history().isPresent()
        ? Optional.empty()
        : new GenerationDoubts(generations).findYounger(generation);
  }

  /// {@return a warning if the revision may not be the one that the operator meant} This is not a
  /// loss.
  public Optional<String> findWarning(long revision) throws IOException {
    if (moment instanceof Moment.Latest || moment instanceof Moment.Proven) {
      Optional<String> rollback = RollbackWarning.find(catalog, generation, revision);
      if (rollback.isPresent()) {
        return rollback;
      }
    }
    if (!(request.target() instanceof Moment.AtTime(Instant time))) {
      return Optional.empty();
    }
    RevisionByTime byTime = new RevisionByTime(usable);
    return moment instanceof Moment.Latest
        ? byTime.findEarlyEnd(time)
        : byTime.findImpreciseTime(revision, time);
  }
}
