package io.fireweed.archive.object;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How many changes of users and roles a base has. etcd 3.4 tells that only in a snapshot.
///
/// @param appliedIndex up to which the member had applied its log when the snapshot had arrived
public record BaseUsers(long authRevision, long appliedIndex) {
  static final String FIELD = "base-users";
  private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18})");

  public static Optional<BaseUsers> find(Label label) {
    return label
        .find(FIELD)
        .map(LINE::matcher)
        .filter(Matcher::matches)
        .map(
            parts -> new BaseUsers(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))));
  }

  public Label into(Label base) {
    return base.with(FIELD, authRevision + " " + appliedIndex);
  }

  /// {@return whether a db with that auth revision lacks some} A restore raises 0 to 1.
  public boolean areBeyond(long otherAuthRevision) {
    return authRevision > Math.max(1, otherAuthRevision);
  }
}
