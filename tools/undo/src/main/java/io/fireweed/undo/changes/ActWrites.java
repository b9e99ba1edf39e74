package io.fireweed.undo.changes;

import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.timeline.RowListener;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.value.StoredValue;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/// The writes of one act, or of all acts in a period. The result must be closed before the period.
///
/// The filter narrows them, except that a Helm action is always whole. Its events are ignored.
public final class ActWrites implements AutoCloseable {
  private final OpenTimeline open;
  private final ChangeFilter filter;
  private final Changes changes;
  private final WriteLog log;
  private final boolean isOfOneAct;
  private final Map<Long, Act> acts = new HashMap<>();

  /// The last revision of each span that is ignored, by its first.
  private final NavigableMap<Long, Long> ignored = new TreeMap<>();

  private ActWrites(OpenTimeline open, ChangeFilter filter, Changes changes, boolean isOfOneAct) {
    this.isOfOneAct = isOfOneAct;
    this.open = open;
    this.filter = filter;
    this.changes = changes;
    this.log = changes.log();
  }

  /// {@return the writes that lie in the period} An act may have further ones outside it.
  public static ActWrites ofPeriod(OpenTimeline open, ChangeFilter filter) throws IOException {
    return read(open, filter, OptionalLong.empty(), UnsavedRows.NONE);
  }

  /// @param open a period that begins before the act, and ends with the backups
  /// @throws NotFoundException if no act has that name, or the filter selects nothing of it
  public static ActWrites ofChange(
      OpenTimeline open, ChangeFilter filter, long name, UnsavedRows unsaved) throws IOException {
    ActWrites found = read(open, filter, OptionalLong.of(name), unsaved);
    if (found.acts.isEmpty()) {
      try (found) {
        throw new NotFoundException(
            found.whyNot(name),
            Advice.of("list the changes with: ")
                .run("fireweed changes REPO --since rev:" + open.timeline().after()));
      }
    }
    return found;
  }

  private String whyNot(long name) {
    long holder = log.holder();
    if (holder != 0 && holder != name) {
      return "revision %d names no change: it is a part of change %d".formatted(name, holder);
    }
    if (holder == name && !filter.selectsAll()) {
      return "change %d has none of the selected keys".formatted(name);
    }
    return changes.gaps().stream()
            .anyMatch(gap -> gap.span().first() <= name && name <= gap.span().last())
        ? "change %d cannot be read: the backups lack its revision".formatted(name)
        : "revision %d names no change: it is not in the list, as with a controller's write or the end of a lease"
            .formatted(name);
  }

  private static ActWrites read(
      OpenTimeline open, ChangeFilter filter, OptionalLong only, UnsavedRows unsaved)
      throws IOException {
    ChangeFilter ofActs =
        new ChangeFilter(
            filter.prefixes(), filter.objects(), ChangeFilter.Events.ACTS, filter.noise());
    ActWrites found =
        new ActWrites(
            open,
            filter,
            Changes.find(
                open,
                new Question(
                    ofActs, StoredValue.Secrets.HIDDEN, /* wantsWrites= */ true, only, unsaved)),
            only.isPresent());
    try {
      found.changes.forEach(change -> {
        if (change instanceof Act act && only.orElse(act.name()) == act.name()) {
          found.acts.put(act.name(), act);
        }
      });
      return found;
    } catch (IOException | RuntimeException failure) {
      found.close();
      throw failure;
    }
  }

  /// Leaves out the writes of some revisions, and the acts of which nothing is selected then.
  public void ignore(List<Span> revisions) throws IOException {
    if (revisions.isEmpty()) {
      return;
    }
    Span.joined(revisions).forEach(span -> ignored.put(span.first(), span.last()));
    Set<Long> left = new HashSet<>();
    log.forEach((write, isSelected) -> {
      Act act = acts.get(write.act());
      if (act != null
          && isSelected
          && !isIgnored(write)
          && (write.role() == Write.Role.OWN || act.extent().count() == 0)) {
        left.add(write.act());
      }
    });
    acts.keySet().retainAll(left);
  }

  private boolean isIgnored(Write write) {
    Map.Entry<Long, Long> span = ignored.floorEntry(write.revision());
    return span != null && write.revision() <= span.getValue();
  }

  public ChangeFilter filter() {
    return filter;
  }

  /// {@return the acts that have a selected write, oldest first}
  public List<Act> acts() {
    return acts.values().stream().sorted(Comparator.comparingLong(Act::name)).toList();
  }

  /// Hands over the writes in the order of their revisions.
  public void forEach(Write.Sink sink) throws IOException {
    log.forEach((write, isSelected) -> {
      Act act = acts.get(write.act());
      if (act != null && (isSelected || act.helm().isPresent()) && !isIgnored(write)) {
        sink.take(write);
      }
    });
  }

  /// Hands over every write of an object in those acts, whether it is selected or not.
  public void forEachOfObjects(Write.Sink sink) throws IOException {
    log.forEach((write, _) -> {
      if (acts.containsKey(write.act()) && findObject(write.key()).isPresent()) {
        sink.take(write);
      }
    });
  }

  /// Reads the period once more, with the rows that belong to no act.
  public void readRows(RowListener listener) throws IOException {
    try {
      open.timeline().read(listener);
    } finally {
      open.listener().stepsEnded();
    }
  }

  /// {@return whether these are the writes of one act, and not of a period}
  public boolean isOfOneAct() {
    return isOfOneAct;
  }

  /// {@return a gap that may hold further writes}
  public Optional<Gap> findLack() {
    return isOfOneAct ? changes.findLack() : changes.gaps().stream().findFirst();
  }

  /// {@return the revisions of a script that a backup may have cut into this act and others}
  public Optional<Span> findScript() {
    return changes.findScript();
  }

  /// {@return whether writes that the backups lack so far may belong to the one act}
  public boolean goesOnUnsaved() {
    return changes.goesOnUnsaved();
  }

  /// {@return what a key says, if an API server was seen to write under its root}
  public Optional<ObjectKey> findObject(Bytes key) {
    return changes.findObject(key);
  }

  @Override
  public void close() throws IOException {
    changes.close();
  }
}
