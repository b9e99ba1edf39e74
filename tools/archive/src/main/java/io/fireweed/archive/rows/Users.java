package io.fireweed.archive.rows;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.AuthKey;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.RoleRow;
import io.fireweed.format.schema.UserRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The users and roles of one state, and whether another state can have come from them.
///
/// etcd keeps no history of them, only a count of changes. But each change does one thing. So if it
/// takes more changes to get from one state to another than their counts are apart, the second has
/// gone another way: it comes from a copy that lacked some of the first's.
///
/// @param revision the auth revision, at least 1
public record Users(
    long revision, boolean isEnabled, Map<Bytes, UserRow> users, Map<Bytes, RoleRow> roles) {
  /// Other hashes alone do not show another password: 3.4 salts on each member anew.
  public interface Passwords {
    Passwords UNKNOWN = (_, _) -> false;

    /// {@return whether the password of a user was certainly set between two rows}
    boolean differ(UserRow earlier, UserRow later);
  }

  public Users {
    users = Collections.unmodifiableMap(new TreeMap<>(users));
    roles = Collections.unmodifiableMap(new TreeMap<>(roles));
  }

  public static Users of(ReadTx db) {
    Origin where = new Origin(db.file().toString(), 0);
    return new Users(
        Math.max(1, Ancestry.authRevisionOf(db)),
        AuthKey.isEnabled(db),
        rows(db, EtcdBucket.AUTH_USERS, row -> UserRow.decode(row.key(), row.value(), where)),
        rows(db, EtcdBucket.AUTH_ROLES, row -> RoleRow.decode(row.key(), row.value(), where)));
  }

  private static <T> Map<Bytes, T> rows(ReadTx db, EtcdBucket bucket, Function<Cursor, T> decoder) {
    Map<Bytes, T> rows = new HashMap<>();
    Optional<Cursor> row = db.findBucket(bucket.bytes()).map(Bucket::cursor);
    while (row.isPresent() && row.get().next()) {
      rows.put(Bytes.of(row.get().key()), decoder.apply(row.get()));
    }
    return rows;
  }

  /// {@return false if the later state certainly lacks changes that this one has}
  public boolean mayLeadTo(Users later, Passwords passwords) {
    // `auth enable` is the only change that does not raise the revision.
    long needed =
        (isEnabled && !later.isEnabled ? 1 : 0)
            + changesOfUsers(later, passwords)
            + changesOfRoles(later);
    return needed <= later.revision - revision;
  }

  /// At least so many. Two changes, deleting a role and adding it again, take it from every user.
  /// So roles that were taken count once in all.
  private long changesOfUsers(Users later, Passwords passwords) {
    long count = countMissing(users.keySet(), later.users.keySet());
    boolean hasLostRole = false;
    for (UserRow now : later.users.values()) {
      UserRow then = users.get(now.name());
      if (then == null) {
        count += 1 + now.roles().size();
      } else {
        count += countMissing(now.roles(), then.roles()) + (passwords.differ(then, now) ? 1 : 0);
        List<Bytes> lasting =
            then.roles().stream()
                .filter(role -> later.roles.containsKey(role) || !roles.containsKey(role))
                .toList();
        hasLostRole |= countMissing(lasting, now.roles()) > 0;
      }
    }
    return count + (hasLostRole ? 1 : 0);
  }

  /// At least so many. Those two changes also take all its permissions, so these count once a role.
  private long changesOfRoles(Users later) {
    long count = countMissing(roles.keySet(), later.roles.keySet());
    for (RoleRow now : later.roles.values()) {
      RoleRow then = roles.get(now.name());
      count +=
          then == null
              ? 1 + now.permissions().size()
              : countMissing(now.permissions(), then.permissions())
                  + Math.min(1, countMissing(ranges(then), ranges(now)));
    }
    return count;
  }

  private static List<List<Bytes>> ranges(RoleRow role) {
    return role.permissions().stream().map(one -> List.of(one.key(), one.rangeEnd())).toList();
  }

  private static <T> long countMissing(Collection<T> sought, Collection<T> among) {
    Set<T> there = new HashSet<>(among);
    return sought.stream().filter(one -> !there.contains(one)).count();
  }

  /// {@return all but the passwords and the revision, the same on all members of a cluster}
  public Bytes roster() {
    List<String> words = new ArrayList<>();
    for (UserRow user : users.values()) {
      words.add(user.name().toHex());
      words.add(user.roles().stream().map(Bytes::toHex).collect(Collectors.joining(",", "[", "]")));
    }
    roles.forEach((name, role) -> words.addAll(List.of(name.toHex(), role.value().toHex())));
    return Bytes.ofUtf8(isEnabled + " " + String.join(" ", words));
  }
}
