package io.fireweed.store;

/// The Object Lock of a bucket whose location has no parameter `lock`.
public enum UnusedLock {
  /// The bucket has no default retention, so it locks nothing.
  LOCKS_NOTHING,
  /// The bucket's default retention locks each object once, from its write on.
  LOCKS_BY_DEFAULT
}
