package io.fireweed.archive.object;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the runs of one history have seen of its members. etcd never lists a removed id again, and
/// a member never loses a revision; so either shows an old copy, or the other side of a split.
///
/// @param listed each member of the last run, with the revision at which it last answered, or 0
/// @param removed those that only earlier runs saw, the last to go first
public record SeenMembers(Map<Long, Long> listed, List<Long> removed) {
  private static final int MAX_REMOVED = 16;
  private static final String LISTED = "listed";
  private static final String REMOVED = "removed";
  private static final Pattern ID = Pattern.compile("[0-9a-f]{1,16}");
  private static final Pattern ID_AND_REVISION = Pattern.compile("(" + ID + ") (\\d{1,18})");

  public SeenMembers {
    listed = Map.copyOf(listed);
    removed = List.copyOf(removed);
  }

  /// Lines of another form are a later release's.
  static SeenMembers of(Label head) {
    return new SeenMembers(
        head.all(LISTED).stream()
            .map(ID_AND_REVISION::matcher)
            .filter(Matcher::matches)
            .collect(
                Collectors.toMap(
                    line -> HexFormat.fromHexDigitsToLong(line.group(1)),
                    line -> Long.parseLong(line.group(2)),
                    Math::max)),
        head.all(REMOVED).stream()
            .filter(ID.asMatchPredicate())
            .map(HexFormat::fromHexDigitsToLong)
            .toList());
  }

  Label into(Label head) {
    return head.withAll(
            LISTED,
            listed.entrySet().stream()
                .map(one -> Long.toHexString(one.getKey()) + " " + one.getValue())
                .sorted()
                .toList())
        .withAll(REMOVED, removed.stream().map(Long::toHexString).toList());
  }

  /// {@return these after another run}
  ///
  /// @param members as they were listed after a linearizable read
  /// @param revisions of those that answered
  public SeenMembers after(Set<Long> members, Map<Long, Long> revisions) {
    return new SeenMembers(
        members.stream()
            .collect(Collectors.toMap(id -> id, id -> revisions.getOrDefault(id, revisionOf(id)))),
        Stream.concat(listed.keySet().stream().sorted(), removed.stream())
            .filter(id -> !members.contains(id))
            .limit(MAX_REMOVED)
            .toList());
  }

  /// {@return whether some run has seen a member}
  public boolean knows(long member) {
    return listed.containsKey(member) || removed.contains(member);
  }

  /// {@return a revision that the directory of a member must have}
  public long revisionOf(long member) {
    return listed.getOrDefault(member, 0L);
  }

  /// {@return those in a later list that have gone on without others in it}
  public List<Long> wentOnWithout(Set<Long> members) {
    return Collections.disjoint(removed, members)
        ? List.of()
        : listed.keySet().stream().filter(members::contains).sorted().toList();
  }
}
