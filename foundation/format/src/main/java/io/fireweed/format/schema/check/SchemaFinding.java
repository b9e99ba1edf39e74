package io.fireweed.format.schema.check;

import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import java.util.List;

/// One thing about the content of a db that is wrong, or that a person should know.
public sealed interface SchemaFinding {
  /// How much a finding weighs.
  enum Severity {
    /// etcd never writes this: data was damaged, lost or made up.
    ERROR,
    /// Legal, but it will hurt: writes blocked, members confused.
    WARNING,
    /// Good to know.
    NOTE
  }

  Severity severity();

  /// {@return one line: what, where, expected, found}
  String message();

  /// A bucket that every server creates is not there.
  record MissingBucket(EtcdBucket bucket, Severity severity) implements SchemaFinding {
    @Override
    public String message() {
      return "bucket " + bucket.label() + ": expected in every etcd db, found none";
    }
  }

  /// A bucket that etcd does not know.
  record UnexpectedBucket(Bytes name) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.WARNING;
    }

    @Override
    public String message() {
      return "bucket " + name + ": expected one of etcd's, found a name it does not know";
    }
  }

  /// A row under a key that etcd does not know.
  record UnexpectedRow(EtcdBucket bucket, Bytes key, long offset) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.WARNING;
    }

    @Override
    public String message() {
      return "bucket %s: offset %d: key expected one of etcd's, found %s"
          .formatted(bucket.label(), offset, key);
    }
  }

  /// The db was written by a release that is newer than all known ones.
  record NewerRelease(EtcdRelease release) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.NOTE;
    }

    @Override
    public String message() {
      return "written by etcd %s; this Fireweed knows releases up to %s"
          .formatted(release.label(), EtcdRelease.NEWEST_KNOWN.label());
    }
  }

  /// A bucket, or a row of a known bucket, that such a release has added.
  record NewerAddition(String what) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.NOTE;
    }

    @Override
    public String message() {
      return what + " is unknown to this Fireweed, and is copied unchanged";
    }
  }

  /// A row that does not decode.
  ///
  /// @param problem the strict reader's words: place, expected, found
  record BadRow(EtcdBucket bucket, long offset, String problem) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.ERROR;
    }

    @Override
    public String message() {
      return problem;
    }
  }

  /// A row of the `key` bucket that decodes but cannot follow the rows before it.
  record BrokenHistory(
      Revision revision, Bytes key, long offset, String what, String expected, String found)
      implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.ERROR;
    }

    @Override
    public String message() {
      return "bucket key: offset %d: revision %s of key %s: %s expected %s, found %s"
          .formatted(offset, revision, key, what, expected, found);
    }
  }

  /// A living key hangs on a lease that is not there, so it never expires.
  record UnknownLease(long lease, long keyCount) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.WARNING;
    }

    @Override
    public String message() {
      return "bucket lease: lease %s of %d living keys: expected a row, found none"
          .formatted(Long.toHexString(lease), keyCount);
    }
  }

  /// A member that is listed both as present and as removed.
  record RemovedMemberPresent(MemberId id) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.WARNING;
    }

    @Override
    public String message() {
      return "bucket members: member %s: expected present or removed, found both; 3.6 and newer would take it for a member"
          .formatted(id);
    }
  }

  /// The voters or learners of `confState` are not those of the bucket `members`.
  record OutdatedConfState(String role, List<MemberId> members, List<MemberId> found)
      implements SchemaFinding {
    public OutdatedConfState {
      members = List.copyOf(members);
      found = List.copyOf(found);
    }

    @Override
    public Severity severity() {
      return Severity.NOTE;
    }

    @Override
    public String message() {
      return "bucket meta: %s of confState: expected %s as in bucket members, found %s, as a restore leaves it until members change"
          .formatted(role, members, found);
    }
  }

  /// An alarm that nobody has disarmed.
  record ActiveAlarm(AlarmRow alarm, boolean isOfKnownMember) implements SchemaFinding {
    @Override
    public Severity severity() {
      return Severity.WARNING;
    }

    @Override
    public String message() {
      return "bucket alarm: %s of member %s: expected no alarm, found one that stops %s%s"
          .formatted(
              alarm.typeText(),
              alarm.memberId(),
              alarm.type().isPresent() ? "writes" : "nothing",
              isOfKnownMember ? "" : ", of a member that is not in bucket members");
    }
  }

  /// Rows that disagree with each other, or with what a working cluster has.
  record Contradiction(Severity severity, String what, String expected, String found)
      implements SchemaFinding {
    @Override
    public String message() {
      return what + ": expected " + expected + ", found " + found;
    }
  }
}
