package io.fireweed.storage.apply;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.UserRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.auth.BcryptCheck;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/// The passwords that a member's log has set, by which its users are compared with another's.
///
/// From 3.5 on the log has the hash, and every member stores that. With 3.4 it has the password as
/// typed, which fits the hash of every member.
public final class LoggedPasswords {
  /// Each costs a tenth of a second to compare.
  private static final int MAX_TYPED = 16;

  /// In base64, as the log has them.
  private final Set<Bytes> hashes = new HashSet<>();

  private final SequencedSet<Typed> typed = new LinkedHashSet<>();

  private record Typed(Bytes user, Bytes password) {}

  public void add(Entry entry) {
    try {
      Command command = CommandDecoder.read(entry).command();
      if (command instanceof Command.UserAdd user) {
        add(user.name(), user.password(), user.hashedPassword());
      } else if (command instanceof Command.UserChangePassword user) {
        add(user.name(), user.password(), user.hashedPassword());
      }
    } catch (Fault unreadable) {
      // It tells of no password.
    }
  }

  private void add(Bytes user, Bytes password, Bytes hash) {
    if (!hash.isEmpty()) {
      hashes.add(hash);
    } else if (!password.isEmpty()) {
      typed.addLast(new Typed(user, password));
      if (typed.size() > MAX_TYPED) {
        typed.removeFirst();
      }
    }
  }

  /// {@return whether a password that this log has set is another in a later row}
  ///
  /// An entry counts only if it fits the earlier row: others were refused, or have been replaced.
  public boolean differ(UserRow earlier, UserRow later) {
    Bytes hash = earlier.passwordHash();
    return !hash.equals(later.passwordHash())
        && (hashes.contains(Bytes.of(Base64.getEncoder().encode(hash.toArray())))
            || typed.reversed().stream()
                .filter(one -> one.user().equals(earlier.name()))
                .filter(one -> BcryptCheck.matches(one.password(), hash))
                .limit(1)
                .anyMatch(one -> !BcryptCheck.matches(one.password(), later.passwordHash())));
  }
}
