package io.fireweed.undo.putback;

import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.revival.Hazard;
import io.fireweed.kubernetes.revival.Keyspace;
import io.fireweed.restore.history.Moment;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.storage.mvcc.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// A preview of what would be written, which can be saved and run.
public final class PutBack {
  private final EtcdClient client;
  private final LivingKeys living;
  private final KeyEvidence keys;
  private final Scratch scratch;
  private final PutBackListener listener;
  private final Instant now;

  /// What a preview has found.
  public static final class Preview {
    private final Path plan;
    private final Path undo;
    private final ResponseHeader cluster;
    private final Tally tally;
    private final List<Hazard> hazards;
    private final boolean isOfFile;

    private Preview(
        Path plan,
        Path undo,
        ResponseHeader cluster,
        Tally tally,
        List<Hazard> hazards,
        boolean isOfFile) {
      this.isOfFile = isOfFile;
      this.plan = plan;
      this.undo = undo;
      this.cluster = cluster;
      this.tally = tally;
      this.hazards = List.copyOf(hazards);
    }

    public long clusterId() {
      return cluster.getClusterId();
    }

    /// {@return where the cluster was when the preview began}
    public long seenRevision() {
      return cluster.getRevision();
    }

    public Tally tally() {
      return tally;
    }

    public List<Hazard> hazards() {
      return hazards;
    }

    /// {@return whether the keys come from a plan or undo file, and not from a point}
    boolean isOfFile() {
      return isOfFile;
    }
  }

  /// @param scratch holds the plan, and must stay open
  public PutBack(
      EtcdClient client, KeyEvidence keys, Scratch scratch, PutBackListener listener, Instant now) {
    this.client = client;
    this.living = new LivingKeys(client);
    this.keys = keys;
    this.scratch = scratch;
    this.listener = listener;
    this.now = now;
  }

  /// {@return the cluster's keys} Any thread may read them.
  public Keyspace living() {
    return living;
  }

  /// {@return the cluster's revision now}
  public long revision() {
    return living.header().getRevision();
  }

  /// {@return what a point must have for a preview of some keys}
  public Excerpt excerptFor(Selection asked, Set<Liberty> liberties) {
    return new NeededKeys(asked, liberties)
        .excerpt(liberties.contains(Liberty.OTHER_CLUSTER) ? List.of() : Lineage.firstKeys(living));
  }

  /// {@return what it takes to make some keys what they were at a point}
  ///
  /// @param isDispensable accepts the ids of the leases whose keys come back without them, if they
  ///   have ended
  /// @throws RefusedException if the cluster is not the point's
  public Preview preview(
      OpenPoint point, Selection asked, Set<Liberty> liberties, LongPredicate isDispensable)
      throws IOException {
    return preview(point, asked, Optional.empty(), liberties, isDispensable);
  }

  /// {@return the same for what an undo has chosen}
  ///
  /// @param known the keys that the point was opened for
  public Preview preview(
      OpenPoint point,
      Selection known,
      Returns returns,
      Set<Liberty> liberties,
      LongPredicate isDispensable)
      throws IOException {
    return preview(point, known, Optional.of(returns), liberties, isDispensable);
  }

  private Preview preview(
      OpenPoint point,
      Selection asked,
      Optional<Returns> returns,
      Set<Liberty> liberties,
      LongPredicate isDispensable)
      throws IOException {
    ResponseHeader cluster = living.header();
    try (Moment moment = point.history().at(point.revision(), KeyRange.all())) {
      Selection selection = asked.inOneTenant(moment);
      Optional<Hazard> doubt =
          liberties.contains(Liberty.OTHER_CLUSTER)
              ? Optional.empty()
              : new Lineage(point, moment, living, selection).require(cluster);
      Wishes wishes = new Wishes(moment, living, selection, liberties, isDispensable, now);
      return survey(
          cluster,
          /* isOfFile= */ false,
          Stream.concat(Stream.of(Bytes.EMPTY), selection.ranges().stream()).toList(),
          (sink, tally) -> {
            List<Hazard> hazards =
                returns.isPresent()
                    ? wishes.into(returns.get(), sink, tally)
                    : wishes.into(sink, tally);
            return Stream.concat(doubt.stream(), hazards.stream()).toList();
          });
    }
  }

  /// {@return what is still to do of a saved plan, or of an undo file}
  ///
  /// @param liberties with [Liberty#OVERWRITE] an undo file also replaces values that have changed
  /// @throws RefusedException if it was made for another cluster
  public Preview preview(SavedPlan saved, Set<Liberty> liberties) throws IOException {
    try (PlanFile plan = saved.open(scratch)) {
      ResponseHeader cluster = living.header();
      PlanFile.Head head = plan.head();
      if (cluster.getClusterId() != head.clusterId()
          || cluster.getRevision() < head.seenRevision()
          || head.landmarks()
              .filter(marks -> marks.contradict(living, head.seenRevision()))
              .isPresent()) {
        throw new RefusedException(
            Code.OTHER_CLUSTER,
            "%s was made for cluster %x at revision %d, and this cluster (%x at revision %d) has another history; nothing was written"
                .formatted(
                    saved.path(),
                    head.clusterId(),
                    head.seenRevision(),
                    cluster.getClusterId(),
                    cluster.getRevision()),
            "check --endpoints; a plan is only for the cluster that its preview saw");
      }
      return survey(
          cluster,
          /* isOfFile= */ true,
          head.landmarks().map(Landmarks::prefix).stream().toList(),
          (sink, _) -> {
            for (Wish wish : plan.wishes(head.order())) {
              boolean isFree = liberties.contains(Liberty.OVERWRITE) && wish.target().isPresent();
              sink.accept(
                  isFree && wish.condition() instanceof Wish.Condition.Written written
                      ? wish.replacing(new Wish.Condition.Any(Optional.of(written)))
                      : wish);
            }
            return List.of();
          });
    }
  }

  /// @param prefixes where to look for landmarks
  private Preview survey(
      ResponseHeader cluster,
      boolean isOfFile,
      List<Bytes> prefixes,
      BiFunction<Consumer<Wish>, Tally, List<Hazard>> wishes)
      throws IOException {
    Tally tally = new Tally(listener);
    Optional<Landmarks> marks = Landmarks.find(living, cluster.getRevision(), prefixes);
    Function<PlanFile.Order, PlanFile.Head> head =
        order -> new PlanFile.Head(cluster.getClusterId(), cluster.getRevision(), marks, order);
    try (PlanWriter plan =
            new PlanWriter(scratch.fresh("plan"), head.apply(PlanFile.Order.FORWARDS));
        PlanWriter undo =
            new PlanWriter(scratch.fresh("undo"), head.apply(PlanFile.Order.BACKWARDS))) {
      Survey survey = new Survey(living, keys, plan, undo, tally);
      Batches batches = new Batches(survey::look);
      List<Hazard> hazards = new ArrayList<>(wishes.apply(batches::add, tally));
      batches.flush();
      hazards.addAll(survey.hazards());
      return new Preview(plan.finish(), undo.finish(), cluster, tally, hazards, isOfFile);
    }
  }

  /// Saves the plan under a new name.
  public void savePlan(Preview preview, SavedPlan target) throws IOException {
    target.writeFrom(preview.plan);
  }

  /// Saves the plan that takes it back, however far it will get.
  public void saveUndo(Preview preview, SavedPlan target) throws IOException {
    target.writeFrom(preview.undo);
  }

  /// Writes, and reads back. {@return what has become of the keys of the plan}
  public Tally run(Preview preview, Pace pace) throws IOException {
    Tally tally = new Tally(listener);
    try (PlanFile plan = PlanFile.open(scratch.disk(), preview.plan)) {
      new Execution(
              plan, preview.tally.writes(), living, new Transactions(client, living), pace, tally)
          .run();
    }
    return tally;
  }
}
