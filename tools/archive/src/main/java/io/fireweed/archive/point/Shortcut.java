package io.fireweed.archive.point;

import io.fireweed.archive.point.choose.UnusableObject;
import io.fireweed.archive.point.replay.TickRows;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.point.write.PointWriter;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnsupportedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// A db on this machine from which a point can be made without its base.
///
/// Such a point has the same rows in every bucket as one from the store, and so the same hash.
public abstract class Shortcut {
  /// {@return a shortcut from a point that was built before} Using it consumes that point's file.
  public static Shortcut from(BuiltPoint earlier) {
    return new EarlierPoint(earlier);
  }

  /// @param db the db of a stopped member; it is only read
  /// @param notes receives a message if the db was used
  public static Shortcut fromMember(Path db, Consumer<String> notes) {
    return new FromMember(db, notes);
  }

  /// {@return the point of the best plan; nothing if this shortcut cannot build it}
  final Optional<BuiltPoint> find(PointWriter writer) throws IOException {
    try {
      return follow(writer);
    } catch (CorruptException | UnsupportedException damaged) {
      return skipBecause(
          "it is damaged, or the newest backups do not go on from it: " + FailureText.of(damaged));
    } catch (NotFoundException | UnusableObject | TickRows.Foreign unread) {
      return skipBecause("the newest backups cannot be added to it");
    } catch (InterruptedIOException | ClosedByInterruptException interrupted) {
      throw interrupted;
    } catch (IOException | UncheckedIOException | InternalError unread) {
      // A mapped file reports a bad sector as an InternalError.
      return skipBecause("it cannot be read: " + FailureText.of(unread));
    }
  }

  /// {@return the point, if this shortcut fits} Damage in the store need not be reported here,
  /// because the build from the store finds it again.
  protected abstract Optional<BuiltPoint> follow(PointWriter writer) throws IOException;

  /// Reports why the db is not used, if the operator expects it to be used.
  protected void tell(String why) {}

  protected final <T> Optional<T> skipBecause(String why) {
    tell(why);
    return Optional.empty();
  }
}
