package io.fireweed.restore.salvage;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.raftlog.EntryRange;
import io.fireweed.format.schema.check.UnknownEncoding;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.salvage.BaseCandidate.Lineage;
import java.nio.file.Path;
import java.util.List;

/// A reason why acknowledged writes may be missing.
public sealed interface Loss {
  /// {@return one line for a person}
  String message();

  /// Entries that are known to have existed and cannot be reached from any base.
  ///
  /// @param first index of the first such entry
  /// @param last index of the last one known
  record Unreachable(long first, long last) implements Loss {
    @Override
    public String message() {
      EntryRange entries = new EntryRange(first, last);
      return first == last
          ? entries + " existed and is in no usable log"
          : entries + " existed and no usable log holds all of them";
    }
  }

  /// Too few logs to know what was acknowledged after the last certain entry.
  ///
  /// @param certain last index that is certainly committed
  /// @param electorate who is here and who is not
  record Unproven(long certain, Electorate electorate) implements Loss {
    @Override
    public String message() {
      String after = "writes after entry " + certain + " may have been acknowledged by ";
      return switch (electorate) {
        case Electorate.Minority(List<Long> present, List<Long> absent) ->
            after
                + "members whose logs are not here, or not whole: "
                + hex(absent)
                + " ("
                + present.size()
                + " of "
                + (present.size() + absent.size())
                + " voters are)";
        case Electorate.Unknown() -> after + "members that nothing here names";
        case Electorate.SingleVoter _, Electorate.Majority _ -> after + "nobody else";
      };
    }

    private static String hex(List<Long> ids) {
      return String.join(", ", ids.stream().map(Long::toHexString).toList());
    }
  }

  /// Logs that look intact end before a committed entry, although its commit needed one of their
  /// members.
  ///
  /// @param committed index of that entry
  /// @param logs the directories whose logs end early
  record EndsEarly(long committed, List<Path> logs) implements Loss {
    public EndsEarly {
      logs = List.copyOf(logs);
    }

    @Override
    public String message() {
      return "entry "
          + committed
          + " was committed, but could not have been while these logs end before it: "
          + String.join(", ", logs.stream().map(Path::toString).toList())
          + "; they lost their end, or are copies made earlier, so more writes may be missing";
    }
  }

  /// A member was made a cluster of its own.
  ///
  /// @param index of the first entry that it wrote by itself
  record Forced(long index) implements Loss {
    @Override
    public String message() {
      return "with entry "
          + index
          + " this member left the others behind (--force-new-cluster); what they had acknowledged"
          + " until then, and it did not have or dropped, is missing";
    }
  }

  /// The older snapshot that the operator gave may not be the state that the logs stand on.
  record DoubtfulBase(Path snapshot, Lineage lineage) implements Loss {
    @Override
    public String message() {
      return switch (lineage) {
        case RESTORED ->
            "the cluster was restored from a snapshot, and its logs do not say from which: all is"
                + " well if that was "
                + snapshot;
        case SHOWN, NOT_SHOWN ->
            "no write that both hold shows that the logs go on from "
                + snapshot
                + ": if it is of another life of the cluster, the result is a mixture";
      };
    }
  }

  /// Two dbs hold different rows for one write. That more members hold one of them proves nothing:
  /// a member that was filled from its leader's db has the damage of that.
  record DisputedValues(Path db) implements Loss {
    @Override
    public String message() {
      return "the dbs given hold different values for the same write, and nothing here proves which"
          + " are right: a disk has damaged some, perhaps in "
          + db;
    }
  }

  /// Puts that some patches of a release apply, and others refuse. Files do not name the patch.
  ///
  /// @param revisions that they made
  record InDispute(long revisions) implements Loss {
    @Override
    public String message() {
      return revisions
          + " revisions came from puts in nested transactions while a NOSPACE alarm stood: etcd"
          + " before 3.5.33, 3.6.14 and 3.7.1 applied them, later ones refused them";
    }
  }

  /// Requests that were left out, and that earlier patches of the release have acknowledged.
  record RefusedInDispute(long requests) implements Loss {
    @Override
    public String message() {
      return requests
          + " requests were left out, as the newest patches of etcd refuse them for permissions;"
          + " earlier ones acknowledged them. Give fireweed salvage the members' version with"
          + " --etcd-version";
    }
  }

  /// A db that does not belong to the logs has got further than they lead.
  ///
  /// @param revision of that db
  /// @param reached what the result is known to reach
  record DbBeyond(Path db, long revision, long reached) implements Loss {
    @Override
    public String message() {
      return ("%s was left aside, but is at revision %d, and the result is known to reach only %d:"
              + " the logs may be of an earlier life of the cluster; look for the log of that db"
              + " (--wal-dir), or move the db away if it is another cluster's")
          .formatted(db, revision, reached);
    }
  }

  /// A db names the member of the log beside it, and has other rows than that log wrote.
  record DbApart(Path db, long revision) implements Loss {
    @Override
    public String message() {
      return Advice.of(
              "%s was left aside, but is this member's, at revision %d: it may have writes that the log has lost, as after a start on a damaged log. Move it away if it is of an earlier life of the cluster; see its keys with: "
                  .formatted(db, revision))
          .run("fireweed ls " + ShellWord.of(db))
          .text();
    }
  }

  /// A db with wrong rows has got further than whole logs lead: it has writes from elsewhere.
  record Unlogged(Path db, long revision, long reached) implements Loss {
    @Override
    public String message() {
      return Advice.of(
              "%s looks damaged, but is at revision %d, and the logs lead only to %d: it has writes that are in no log, as after Go's etcdctl migrate; to use it all the same: "
                  .formatted(db, revision, reached))
          .run(
              "fireweed restore %s --accept-damage --members MEMBERS --output-dir NEW"
                  .formatted(ShellWord.of(db)))
          .text();
    }
  }

  /// A db of a newer etcd was left aside, so the result may lack what its unknown rows mean.
  record UnreadableDb(Path db, UnknownEncoding cause) implements Loss {
    @Override
    public String message() {
      return cause.advice(db.toString());
    }
  }

  /// Entries left out because the operator said so.
  record Dropped(long first, long last) implements Loss {
    @Override
    public String message() {
      return "left out as asked: " + new EntryRange(first, last);
    }
  }
}
