package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.later.UsersChoice;
import io.fireweed.restore.locks.LockPolicy;
import io.fireweed.restore.point.BackOptions;
import java.util.List;
import java.util.Optional;

/// `--drop-stale-locks` and `--users`, of the commands that restore an earlier point.
public final class BackFlags {
  public static final String LOCKS = "drop-stale-locks";
  public static final String USERS = "users";

  private BackFlags() {}

  public static Flag locksFlag() {
    return Flag.onOff(
            LOCKS,
            "leave out the locks that were later released or passed on; must be given if a key with a lease of 10 minutes or more has passed to another lease")
        .onByDefault();
  }

  public static Flag usersFlag() {
    return Flag.string(
        USERS, "", "whose users and roles to restore, if they have changed since: `newest|then`");
  }

  public static BackOptions options(Invocation call) {
    LockPolicy chosen = call.isOn(LOCKS) ? LockPolicy.DROP : LockPolicy.KEEP;
    return new BackOptions(call.isGiven(LOCKS) ? chosen : LockPolicy.DROP_OR_ASK, findUsers(call));
  }

  /// Without a bump all keys stay, or else one revision would stand for two different states.
  ///
  /// @param bump nothing for auto
  public static BackOptions options(Invocation call, Optional<Bump> bump) {
    if (!bump.equals(Optional.of(new Bump.None()))) {
      return options(call);
    }
    refuseLocks(call, "--bump auto or --bump N");
    return new BackOptions(LockPolicy.KEEP, findUsers(call));
  }

  private static Optional<UsersChoice> findUsers(Invocation call) {
    return call.isGiven(USERS)
        ? Optional.of(call.choice(USERS, List.of(UsersChoice.values())))
        : Optional.empty();
  }

  /// Refuses `--drop-stale-locks`, if it is given, for lack of what it requires.
  public static void refuseLocks(Invocation call, String required) {
    if (call.isGiven(LOCKS) && call.isOn(LOCKS)) {
      throw new CommandFailure(ExitCode.USAGE, "--drop-stale-locks requires " + required);
    }
  }

  /// Refuses `--users newest` for a point that is not of a repository.
  public static void refuseNewestUsers(Invocation call) {
    if (findUsers(call).equals(Optional.of(UsersChoice.NEWEST))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--users newest requires a point of a repository; a snapshot file keeps its own users");
    }
  }
}
