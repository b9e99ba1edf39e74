package io.fireweed.recovery.disks;

import io.fireweed.format.schema.ClusterId;

/// The reason why a target may lack writes of a directory.
sealed interface DiskLoss {
  String OLD_COPIES =
      ", as after --force-new-cluster, or if members have started empty or on old copies";
  String FORCED = "may have writes that were lost with --force-new-cluster: ";

  /// {@return words that follow the name of the directory}
  ///
  /// @param target such as "the cluster" or "the point"
  String describe(String target);

  record InGap(long revision, Gap gap) implements DiskLoss {
    @Override
    public String describe(String target) {
      return "is at revision %d, and %s".formatted(revision, gap.reason());
    }
  }

  record BeyondAll(long revision) implements DiskLoss {
    @Override
    public String describe(String target) {
      return "is at revision %d, which no backup or plan has, and %s was restored since"
          .formatted(revision, target);
    }
  }

  /// The directory belongs to a cluster that is not related to the target.
  record OfOtherCluster(long cluster, long revision) implements DiskLoss {
    @Override
    public String describe(String target) {
      return "belongs to cluster %s, at revision %d, with keys or users that no backup has"
          .formatted(new ClusterId(cluster), revision);
    }
  }

  enum Kind implements DiskLoss {
    AHEAD("has committed other writes than %s has, and is further" + OLD_COPIES),
    DIFFERS(
        "has committed other writes than %s has, and its last revision reads differently there"
            + OLD_COPIES),
    USERS("has changes of users or roles that %s lacks"),
    KEYS_GONE("has keys that %s lacks, and shows no delete of"),
    USERS_CHANGED(FORCED + "%s has changed users or roles since"),
    LOGGED(FORCED + "%s lacks the last writes of its log, which may have been acknowledged"),
    COMPACTED(FORCED + "%s has compacted the revisions that would show it"),
    DAMAGED(FORCED + "it is damaged"),
    OTHER_MEMBERS(
        "has other members than the plan knew of, as after --force-new-cluster or a recovery that it has missed, and may have writes of its own"),
    UNREADABLE("came too late for %s, and cannot be read alone; it may have later writes"),
    TARGET_UNREADABLE("may have other writes than %s, which can no longer be read here");

    private final String words;

    Kind(String words) {
      this.words = words;
    }

    @Override
    public String describe(String target) {
      return words.formatted(target);
    }
  }
}
