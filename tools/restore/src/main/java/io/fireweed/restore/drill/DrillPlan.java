package io.fireweed.restore.drill;

import io.fireweed.client.UserLogin;
import io.fireweed.host.verify.CheckedDb;
import io.fireweed.restore.secrets.SavedKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// What a drill does, and where.
///
/// @param workParent an existing directory; everything goes into a new private one inside it
/// @param login who reads back, where the snapshot asks for a password
/// @param healthLimit how long members may take to become healthy
public record DrillPlan(
    Source source,
    Path workParent,
    Remains remains,
    EtcdChoice etcd,
    Optional<UserLogin> login,
    RefusedLogin refusedLogin,
    Duration healthLimit,
    Trial trial) {

  /// What follows if the restored members refuse the login.
  public enum RefusedLogin {
    FAILS,
    /// The keys are not read back. This is for a login that nobody gave for this very snapshot,
    /// which may be older than the password.
    SKIPS
  }

  /// Which members are restored, and what else is asked of them.
  public sealed interface Trial {
    record ThreeMembers() implements Trial {}

    /// @param command for a shell, run while the member serves; it has as long as the member had to
    ///   start
    /// @param variables for that command
    record OneMember(Optional<String> command, Map<String, String> variables) implements Trial {}
  }

  /// What is brought back.
  public sealed interface Source {
    /// A snapshot file, a copied db, or the data directory of a member that does not run.
    ///
    /// @param walDir where the log of that member is, if it is elsewhere
    record Given(Path path, Optional<Path> walDir) implements Source {
      /// A file, or a member that keeps its log in its data directory.
      public Given(Path path) {
        this(path, Optional.empty());
      }
    }

    /// A point that was just built from a repository, with the SHA-256 of every object checked.
    ///
    /// @param keys must decrypt what Kubernetes has encrypted in it
    record Point(CheckedDb db, SavedKeys keys) implements Source {}

    /// A cluster that is started for it, takes load, is saved and destroyed. Where no etcd can be
    /// started, the built-in snapshot.
    ///
    /// @param load how long clients write
    record Lost(Duration load) implements Source {}

    /// A snapshot that comes with this program.
    record BuiltIn() implements Source {}
  }

  /// What happens to the work directory at the end.
  public enum Remains {
    REMOVED,
    KEPT
  }

  /// Which program the members are started with.
  public sealed interface EtcdChoice {
    /// This one; it must be there.
    record Given(Path program) implements EtcdChoice {}

    /// The first one in the directories of a `PATH`, or else our own, if there is one: what others
    /// made proves more.
    ///
    /// @param own the program that comes with this one, which need not be there
    record OnPath(String path, Optional<Path> own) implements EtcdChoice {}

    /// Our own, or else one on the `PATH`.
    record Own(Optional<Path> own, String path) implements EtcdChoice {}

    /// None, as the user wishes.
    record None() implements EtcdChoice {}
  }
}
