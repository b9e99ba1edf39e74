package io.fireweed.format.schema.check;

import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.schema.EtcdRelease;

/// A db of a newer etcd has rows that cannot be read. They may be sound, so the remedy is to
/// upgrade Fireweed, and never to replace a member.
public record UnknownEncoding(EtcdRelease release) {
  /// @param db names the db, as the subject of a sentence
  public String message(String db) {
    return "%s was written by etcd %s, and has rows that this Fireweed cannot read"
        .formatted(db, release.label());
  }

  /// {@return the message and the remedy, in one line}
  public String advice(String db) {
    return message(db) + "; " + NewerEtcdException.UPGRADE;
  }

  /// @param firstError says which row it is
  public NewerEtcdException refusal(String db, String firstError) {
    return new NewerEtcdException(
        message(db) + ": " + firstError,
        "until then, save and restore snapshots with the tools of etcd " + release.label());
  }
}
