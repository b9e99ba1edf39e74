package io.fireweed.archive.point;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// A db on this machine from which a point can be made without its base.
///
/// Such a point has the same rows in every bucket as one from the store, and so the same hash.
public abstract sealed class Shortcut permits EarlierPoint, FromMember, FromStandby {
  Shortcut() {}

  /// {@return that of a point which was built before} Its file is used up.
  public static Shortcut from(BuiltPoint earlier) {
    return new EarlierPoint(earlier);
  }

  /// @param dir `standby.dir`
  /// @param notes hears that it was used, or why not
  public static Shortcut fromStandby(Path dir, Consumer<String> notes) {
    return new FromStandby(dir, notes);
  }

  /// @param db of a member that does not run; it is only read
  /// @param notes hears that it was used
  public static Shortcut fromMember(Path db, Consumer<String> notes) {
    return new FromMember(db, notes);
  }

  /// {@return the point that is chosen first, unless this cannot lead to it}
  abstract Optional<BuiltPoint> find(Assembly assembly) throws IOException;
}
