package io.fireweed.agent.maintenance;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The empty files in `<cluster>/turns/` that let one member defragment at a time.
///
/// An agent writes a claim under a new name, and then lists the folder. It has the turn if the
/// listing shows its claim and no other. Of two agents, the one that wrote later sees both claims.
/// So this needs no conditional write, and an outdated listing gives nobody the turn.
///
/// A claim allows its call to be sent for [#START_LIMIT]. Whoever has seen a claim for
/// [#ABANDONED] may delete it: by then its member has begun or never will, and a look at the
/// members shows which. Both times run on monotonic clocks.
final class DefragTurns {
  static final Duration START_LIMIT = Duration.ofMinutes(1);
  static final Duration ABANDONED = Duration.ofMinutes(3);

  private static final Pattern CLAIM = Pattern.compile(".*/defrag-([0-9a-f]{1,16})-[0-9a-f]+");
  private static final Pattern ATTEMPT =
      Pattern.compile(".*/defragged-([0-9a-f]{1,16})-(\\d{1,18})-(\\d{1,18})-(done|failed)");
  private static final String RELIEVED = "nospace-";

  /// An attempt with an older time needs no rest, even if its machine's clock is somewhat wrong.
  private static final Duration LONG_AGO = Duration.ofMinutes(10);

  private final ObjectStore store;
  private final String folder;
  private final LongSupplier nanoTime;

  /// The claims of the last listing, each with the time when it was first seen.
  private final Map<String, Long> seenNanos = new LinkedHashMap<>();

  /// The attempts of the last listing, likewise.
  private final Map<String, Long> attemptsSeenNanos = new HashMap<>();

  /// The marks of [#markRelieved].
  private final Set<String> marks = new HashSet<>();

  private List<Attempt> attempts = List.of();
  private boolean hasListed;

  record Claim(String name, long askedNanos) {}

  /// A call to defragment that has ended, well or not. It only sets the pace.
  record Attempt(String name, long member, Instant time, long compactRevision, Ending ending) {}

  enum Ending {
    DONE,
    FAILED
  }

  DefragTurns(ObjectStore store, String cluster, LongSupplier nanoTime) {
    this.store = store;
    this.folder = cluster + "/turns/";
    this.nanoTime = nanoTime;
  }

  /// Lists the folder, for the questions that follow.
  void refresh() throws IOException {
    List<String> names = store.list(folder).stream().map(ObjectStore.Entry::name).toList();
    hasListed = true;
    seenNanos.keySet().retainAll(names);
    names.stream()
        .filter(CLAIM.asMatchPredicate())
        .forEach(name -> seenNanos.putIfAbsent(name, nanoTime.getAsLong()));
    attempts =
        names.stream()
            .map(ATTEMPT::matcher)
            .filter(Matcher::matches)
            .map(
                parts ->
                    new Attempt(
                        parts.group(),
                        HexFormat.fromHexDigitsToLong(parts.group(1)),
                        Instant.ofEpochMilli(Long.parseLong(parts.group(2))),
                        Long.parseLong(parts.group(3)),
                        Ending.valueOf(parts.group(4).toUpperCase(Locale.ROOT))))
            .toList();
    attemptsSeenNanos.keySet().retainAll(names);
    attempts.forEach(one -> attemptsSeenNanos.putIfAbsent(one.name(), nanoTime.getAsLong()));
    marks.clear();
    names.stream().filter(name -> name.startsWith(folder + RELIEVED)).forEach(marks::add);
  }

  /// {@return whether the pause of another member may have ended less than `rest` ago}
  ///
  /// The time counts from when this agent first saw that attempt, since the clocks may differ.
  boolean isResting(long member, Duration rest, Instant now) {
    long nowNanos = nanoTime.getAsLong();
    return attempts.stream()
        .filter(one -> one.member() != member && one.time().plus(rest).plus(LONG_AGO).isAfter(now))
        .anyMatch(
            one ->
                nowNanos - attemptsSeenNanos.getOrDefault(one.name(), nowNanos) < rest.toNanos());
  }

  /// Notes that a member was defragmented during the present NOSPACE alarm. The agents see an alarm
  /// begin at different times, and so cannot tell that from the time of the attempt.
  void markRelieved(long member) throws IOException {
    store.put(markOf(member), Bytes.EMPTY);
    marks.add(markOf(member));
  }

  boolean isRelieved(long member) {
    return marks.contains(markOf(member));
  }

  /// Deletes the marks of an alarm that has ended.
  void clearMarks() throws IOException {
    for (String name : Set.copyOf(marks)) {
      store.delete(name);
      marks.remove(name);
    }
  }

  private String markOf(long member) {
    return folder + RELIEVED + Long.toHexString(member);
  }

  /// {@return whether there is a claim that does not count as abandoned yet}
  boolean isTaken() {
    return seenNanos.values().stream()
        .anyMatch(seen -> nanoTime.getAsLong() - seen < ABANDONED.toNanos());
  }

  /// {@return whether a claim may be left over, as after this agent was killed}
  boolean mayHaveClaims() {
    return !hasListed || !seenNanos.isEmpty();
  }

  /// Deletes the claims, if all of them are abandoned.
  void sweep() throws IOException {
    if (!isTaken()) {
      for (String name : seenNanos.keySet()) {
        store.delete(name);
      }
    }
  }

  Optional<Attempt> findLastAttempt(long member) {
    return attempts.stream()
        .filter(attempt -> attempt.member() == member)
        .max(Comparator.comparing(Attempt::time));
  }

  /// {@return a claim that is not written yet}
  Claim draft(long member) {
    return new Claim(
        folder + "defrag-" + Long.toHexString(member) + "-" + HistoryRecord.newId(),
        nanoTime.getAsLong());
  }

  /// Writes the claim, and refuses unless that gives it the turn. The caller releases it.
  void take(Claim claim) throws IOException {
    store.put(claim.name(), Bytes.EMPTY);
    refresh();
    if (!seenNanos.containsKey(claim.name())) {
      throw new RefusedException(
          "the storage does not list a file that was just written, so the agents cannot take turns",
          "if this lasts, put a repository with up-to-date listings first");
    }
    if (seenNanos.size() > 1) {
      throw new RefusedException("another agent has asked for the turn at the same time");
    }
  }

  void requireInTime(Claim claim) {
    if (nanoTime.getAsLong() - claim.askedNanos() > START_LIMIT.toNanos()) {
      throw new RefusedException("the last checks took over a minute, so the turn has passed");
    }
  }

  void release(Claim claim) throws IOException {
    store.delete(claim.name());
    seenNanos.remove(claim.name());
  }

  /// Records an attempt in place of the member's earlier ones.
  void recordAttempt(long member, Instant time, long compactRevision, Ending ending)
      throws IOException {
    String name =
        folder
            + "defragged-"
            + Long.toHexString(member)
            + "-"
            + time.toEpochMilli()
            + "-"
            + compactRevision
            + "-"
            + ending.name().toLowerCase(Locale.ROOT);
    store.put(name, Bytes.EMPTY);
    for (Attempt old : attempts) {
      if (old.member() == member && !old.name().equals(name)) {
        store.delete(old.name());
      }
    }
  }
}
