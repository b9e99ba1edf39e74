package io.fireweed.agent.status;

import io.fireweed.archive.object.Label;
import io.fireweed.restore.folder.ClusterTraits;
import io.fireweed.restore.folder.FollowedCluster;
import io.fireweed.restore.folder.OldestKeys;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Writes and reads a [FollowedCluster] as fields of a label. Each field's name begins with
/// `prefix`.
///
/// | field | meaning |
/// |---|---|
/// | `revision`, `time` | the revision and time of the cluster's last snapshot |
/// | `member`, `member-name` | a line for each member's id, in hex, and for each member's name |
/// | `key` | a line for each [OldestKeys.Key]: its three numbers, as 16 hex digits each |
/// | `complete-below` | every key that was created before this revision has a `key` line |
/// | `own`, `foreign` | a line for each name pattern of its snapshots, and of other files |
record FollowedFields(String prefix) {
  /// A label is limited in size. If a name pattern is left out, its files are merely examined
  /// again.
  private static final int NAMES_MAX = 1000;

  private static final int DIGITS = 16;

  Label into(Label label, FollowedCluster cluster) {
    ClusterTraits traits = cluster.traits();
    return label
        .with(prefix + "revision", traits.revision())
        .with(prefix + "time", cluster.time())
        .withAll(prefix + "member", sorted(traits.memberIds()))
        .withAll(prefix + "member-name", sorted(traits.memberNames()))
        .withAll(prefix + "key", traits.keys().keys().stream().map(FollowedFields::text).toList())
        .with(prefix + "complete-below", traits.keys().completeBelow())
        .withAll(prefix + "own", sorted(cluster.own()))
        .withAll(prefix + "foreign", sorted(cluster.foreign()));
  }

  Optional<FollowedCluster> find(Label label) {
    return label.find(prefix + "revision").map(_ -> read(label));
  }

  private FollowedCluster read(Label label) {
    return new FollowedCluster(
        new ClusterTraits(
            label.number(prefix + "revision"),
            Set.copyOf(label.all(prefix + "member")),
            Set.copyOf(label.all(prefix + "member-name")),
            new OldestKeys(
                label.all(prefix + "key").stream().map(text -> key(label, text)).toList(),
                label.number(prefix + "complete-below"))),
        label.time(prefix + "time"),
        Set.copyOf(label.all(prefix + "own")),
        Set.copyOf(label.all(prefix + "foreign")));
  }

  private static List<String> sorted(Set<String> names) {
    return names.stream().sorted().limit(NAMES_MAX).toList();
  }

  private static String text(OldestKeys.Key key) {
    return "%016x%016x%016x".formatted(key.createRevision(), key.nameHash(), key.firstValueHash());
  }

  private OldestKeys.Key key(Label label, String text) {
    if (!text.matches("[0-9a-f]{48}")) {
      throw label.malformed(prefix + "key", "48 hex digits", text);
    }
    return new OldestKeys.Key(
        HexFormat.fromHexDigitsToLong(text, 0, DIGITS),
        HexFormat.fromHexDigitsToLong(text, DIGITS, 2 * DIGITS),
        HexFormat.fromHexDigitsToLong(text, 2 * DIGITS, 3 * DIGITS));
  }
}
