package io.fireweed.store;

/// What a store does with an object that is replaced or deleted.
public sealed interface OldVersions {
  /// What to do if old versions pile up in a bucket.
  String PRUNING_HINT =
      "allow s3:ListBucketVersions and s3:DeleteObjectVersion, and use lock and lock-days instead of a default retention of the bucket; or raise the store's limit on versions";

  /// It keeps nothing, as far as can be seen. Garage and R2 give version ids all the same.
  record NotKept() implements OldVersions {}

  /// It keeps them, and only a lifecycle rule is to delete them.
  record Kept() implements OldVersions {}

  /// It keeps them, and has shown that deleting an old version spares the current one.
  record Deletable() implements OldVersions {}

  /// It keeps them, may limit their number, and they cannot be listed or safely deleted.
  record Protected(String refusal) implements OldVersions {}
}
