package io.fireweed.restore.later;

import java.util.Locale;

/// Whose users, roles and state of authentication a cluster gets that goes back in time.
public enum UsersChoice {
  /// Those of the newest backup.
  NEWEST,
  /// Those of the point.
  THEN;

  /// {@return the value of `--users`}
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
