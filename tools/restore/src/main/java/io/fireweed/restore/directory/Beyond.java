package io.fireweed.restore.directory;

import io.fireweed.format.schema.check.UnknownEncoding;
import java.nio.file.Path;

/// What a member's log knows that its db does not.
public sealed interface Beyond {
  /// {@return it in words that follow a colon}
  String told();

  /// Nothing that a restore would keep: no key, user or role changed after the db.
  record Nothing() implements Beyond {
    @Override
    public String told() {
      return "the db holds everything that its log does";
    }
  }

  /// Entries that change keys, users or roles.
  ///
  /// @param dbIndex last entry in the db
  /// @param first the first entry that changes something
  /// @param last the last entry of the log
  record Writes(long dbIndex, long first, long last) implements Beyond {
    @Override
    public String told() {
      return "the db ends with entry "
          + dbIndex
          + ", the WAL with entry "
          + last
          + "; what was written from entry "
          + first
          + " on is only there";
    }
  }

  /// Entries are missing between the db and what the log knows to be there.
  ///
  /// @param last how far the log went, or was known to be committed
  record Gap(long dbIndex, long last) implements Beyond {
    @Override
    public String told() {
      return "the db ends with entry "
          + dbIndex
          + ", the WAL knows of entries up to "
          + last
          + " and does not hold all that are between them";
    }
  }

  /// There is no log, so nobody knows how far behind the db is.
  record NoLog(Path directory) implements Beyond {
    @Override
    public String told() {
      return "no log in " + directory + ": what was written after the db's last commit is unknown";
    }
  }

  /// The db did not come from the log: somebody copied it there.
  record OtherDb(Path db, String reason) implements Beyond {
    @Override
    public String told() {
      return db + " does not belong to the log beside it: " + reason;
    }
  }

  /// The db is damaged; the log and the other members may make up for it.
  record DamagedDb(String damage) implements Beyond {
    @Override
    public String told() {
      return "the db is damaged: " + damage;
    }
  }

  /// The db has rows of a newer etcd that cannot be read.
  record UnreadableDb(UnknownEncoding cause) implements Beyond {
    @Override
    public String told() {
      return cause.advice("the db");
    }
  }

  /// The log is damaged, so nobody knows where it ended.
  record Damaged(String finding) implements Beyond {
    @Override
    public String told() {
      return "the log is damaged, what it held after the db is unknown: " + finding;
    }
  }
}
