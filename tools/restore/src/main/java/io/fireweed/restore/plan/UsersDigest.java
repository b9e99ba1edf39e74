package io.fireweed.restore.plan;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Users;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// A digest of the users and roles of one state. The auth revision is not enough to compare two
/// states, because it only counts changes: two different sets of changes can give the same number.
public record UsersDigest(long authRevision, String digest) {
  /// {@return nothing if the db has never had a user or role}
  public static Optional<UsersDigest> find(ReadTx db, Keys keys) {
    long authRevision = Ancestry.authRevisionOf(db);
    return authRevision <= 1
        ? Optional.empty()
        : Optional.of(
            new UsersDigest(
                authRevision,
                keys.digest("users", Users.of(db).roster()).slice(0, Long.BYTES).toHex()));
  }

  static UsersDigest parse(String line) {
    if (!line.matches("[0-9]{1,18} [0-9a-f]+")) {
      throw new CorruptException(
          "a disk's report is damaged: cannot read an auth revision and its digest from "
              + Bytes.ofUtf8(line));
    }
    return new UsersDigest(Long.parseLong(line.split(" ")[0]), line.split(" ")[1]);
  }

  String text() {
    return authRevision + " " + digest;
  }
}
