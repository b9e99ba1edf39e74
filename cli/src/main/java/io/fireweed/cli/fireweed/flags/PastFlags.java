package io.fireweed.cli.fireweed.flags;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.output.ObjectPrinter;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.restore.history.History;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointPair;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The flags and arguments that `ls`, `get`, `log` and `diff` share.
public final class PastFlags {
  private static final String REVISION = "rev";
  private static final String HEX = "hex";
  private static final String SKIP_HASH_CHECK = "skip-hash-check";

  public static final String DETAILS =
      """
      POINT is a snapshot, a db file, or a data directory, which stands for its db; FILE@rev:N names
      a moment in it. A revision can be read from the last compaction up to the newest. A snapshot
      whose SHA-256 is wrong, or a db whose pages or rows are damaged, as in one that was copied while
      etcd wrote, is refused unless --skip-hash-check is given; a db of a running etcd is refused.

      In texts, bytes that are not printable are shown as \\xNN. In JSON, members KEY and VALUE come
      as `key` (left out if it is not UTF-8) and `key_base64`; one object a line.

      """
          + PointFlags.DETAILS;

  private PastFlags() {}

  /// {@return a verb's own flags, and those of every verb that selects and shows objects}
  public static List<Flag> withObjectFlags(Flag... own) {
    return PointFlags.flags(
        Stream.of(
                List.of(own),
                ObjectFlags.flags(),
                ObjectPrinter.flags(),
                List.of(hexFlag(), skipHashCheckFlag()))
            .flatMap(List::stream)
            .toArray(Flag[]::new));
  }

  public static Flag revisionFlag() {
    return Flag.integer(REVISION, 0, "the revision to look at, 0 for the newest");
  }

  public static Flag hexFlag() {
    return Flag.onOff(HEX, "keys on the command line are hexadecimal");
  }

  public static Flag skipHashCheckFlag() {
    return Flag.onOff(SKIP_HASH_CHECK, "read a damaged file anyway");
  }

  /// Opens the point that an argument names, and says on standard error what one should know.
  public static OpenPoint open(Disk disk, Invocation call, int argument, Excerpt excerpt)
      throws IOException {
    return open(disk, call, name(disk, call, argument), excerpt);
  }

  public static OpenPoint open(Disk disk, Invocation call, PointName name, Excerpt excerpt)
      throws IOException {
    return PointFlags.opener(disk, call).open(name, trust(call), excerpt);
  }

  /// Opens the point of the first argument, for a command that compares it with the cluster itself.
  public static OpenPoint openAsSaved(
      Disk disk, Invocation call, Excerpt excerpt, PointRequest.ExpiredTime expiredTime)
      throws IOException {
    return PointFlags.opener(disk, call)
        .forKeys()
        .comparingWith(Optional.empty())
        .open(name(disk, call, 0), trust(call), excerpt, expiredTime);
  }

  /// Opens the points that the first two arguments name.
  public static PointPair openPair(Disk disk, Invocation call, Excerpt excerpt) throws IOException {
    return PointFlags.opener(disk, call)
        .openPair(name(disk, call, 0), name(disk, call, 1), trust(call), excerpt);
  }

  private static History.Trust trust(Invocation call) {
    return call.isGiven(SKIP_HASH_CHECK) && call.isOn(SKIP_HASH_CHECK)
        ? History.Trust.NONE
        : History.Trust.PROVEN;
  }

  /// {@return the point that an argument names, at the revision of `--rev`}
  public static PointName name(Disk disk, Invocation call, int argument) throws IOException {
    PointName name = PointFlags.name(disk, call, argument);
    long flag = call.flags().known().containsKey(REVISION) ? call.number(REVISION) : 0;
    if (flag == 0) {
      return name;
    }
    if (flag < 0) {
      throw new CommandFailure(ExitCode.USAGE, "--rev must be 0 or more, not " + flag);
    }
    long named = name.revision().orElse(flag);
    if (named != flag) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--rev " + flag + " contradicts @rev:" + named + " in the POINT\nhint: leave out --rev");
    }
    if (name instanceof PointName.InRepository(_, Moment moment)
        && (moment instanceof Moment.Proven
            || moment instanceof Moment.Pinned
            || moment instanceof Moment.AtTime)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--rev requires REPO@latest, because this point already names a revision");
    }
    return name.at(flag);
  }

  /// {@return the key or prefix that an argument names}
  static Bytes key(Invocation call, int argument) {
    return key(call, call.arguments().get(argument));
  }

  /// {@return the key or prefix that a word names}
  public static Bytes key(Invocation call, String word) {
    if (!call.isOn(HEX)) {
      return Bytes.of(RawWords.bytes(word));
    }
    try {
      return Bytes.fromHex(word);
    } catch (IllegalArgumentException notHex) {
      throw new CommandFailure(
          ExitCode.USAGE, "--hex requires pairs of hexadecimal digits, not " + word);
    }
  }

  /// {@return the objects that an argument names, if it has the form KIND/NAME}
  static Optional<ObjectFilter> findNamed(Invocation call, int argument) {
    return ObjectFlags.filter(call).findNamed(call.arguments().get(argument));
  }

  /// {@return the prefix that an argument names, or the empty one}
  public static Bytes prefix(Invocation call, int argument) {
    return call.arguments().size() > argument ? key(call, argument) : Bytes.EMPTY;
  }

  /// {@return the fault of a key that is not there; it may be in what a point is known to lack}
  public static Fault unlessIncomplete(OpenPoint point, NotFoundException absent) {
    return unlessIncomplete(point.isComplete(), absent);
  }

  public static Fault unlessIncomplete(boolean isComplete, NotFoundException absent) {
    return isComplete
        ? absent
        : new CorruptException(absent.getMessage() + "; it may be in what is missing");
  }

  /// {@return the code of a verb that has answered from a point}
  public static ExitCode exitCode(OpenPoint point) {
    return point.isComplete() ? ExitCode.DONE : ExitCode.DAMAGED;
  }
}
