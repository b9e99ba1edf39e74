package io.fireweed.cli.fireweed;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.PointRequest;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.directory.DirectoryState;
import io.fireweed.recovery.history.History;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/// A POINT opened by one of `ls`, `get`, `log`, `diff`, and the flags that they share.
///
/// @param revision what was asked for, by default the newest
/// @param owned what closes with this: the history, if no other point reads it
/// @param exitCode of a verb that has done its work
record PastPoint(History history, long revision, Closeable owned, ExitCode exitCode)
    implements AutoCloseable {
  static final String REVISION = "rev";

  private static final String HEX = "hex";
  private static final String SKIP_HASH_CHECK = "skip-hash-check";

  static final String DETAILS =
      """
      POINT is a snapshot, a db file, or a data directory, which stands for its db; FILE@rev:N names
      a moment in it. A revision can be read from the last compaction up to the newest. A snapshot
      whose SHA-256 is wrong, or a db whose pages or rows are damaged, as in one that was copied while
      etcd wrote, is refused unless --skip-hash-check is given; a db of a running etcd is refused.

      In texts, bytes that are not printable are shown as \\xNN. In JSON, members KEY and VALUE come
      as `key` (left out if it is not UTF-8) and `key_base64`; one object a line.

      """
          + RepositoryPoint.DETAILS;

  static Flag revisionFlag() {
    return Flag.integer(REVISION, 0, "the revision to look at, 0 for the newest");
  }

  static Flag hexFlag() {
    return Flag.onOff(HEX, "keys on the command line are hexadecimal");
  }

  static Flag skipHashCheckFlag() {
    return Flag.onOff(SKIP_HASH_CHECK, "look into a damaged file all the same");
  }

  /// Opens the point that an argument names, and says on standard error what one should know.
  static PastPoint open(Disk disk, Invocation call, int argument) throws IOException {
    Optional<RepositoryPoint.Name> name = RepositoryPoint.findName(call, argument);
    if (name.isPresent()) {
      return open(disk, call, name.get());
    }
    Point point = Point.of(disk, call.arguments().get(argument));
    OptionalLong wanted = wanted(call, point.revision());
    History.Trust trust = call.isOn(SKIP_HASH_CHECK) ? History.Trust.NONE : History.Trust.PROVEN;
    History history = History.open(disk, point.file(), trust);
    try {
      history.caveats().forEach(text -> note(call, text));
      noteLog(disk, call, point);
      return new PastPoint(history, readable(history, wanted), history::close, ExitCode.DONE);
    } catch (IOException | RuntimeException refused) {
      history.close();
      throw refused;
    }
  }

  private static PastPoint open(Disk disk, Invocation call, RepositoryPoint.Name name)
      throws IOException {
    OptionalLong wanted =
        wanted(
            call,
            name.moment() instanceof Moment.AtRevision(long named)
                ? OptionalLong.of(named)
                : OptionalLong.empty());
    if (wanted.isPresent()
        && (name.moment() instanceof Moment.Proven || name.moment() instanceof Moment.AtTime)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--rev expected REPO@latest, found a point that names another revision");
    }
    boolean isTrusting = call.isOn(SKIP_HASH_CHECK);
    RepositoryPoint point =
        RepositoryPoint.build(
            call,
            wanted.isPresent()
                ? new RepositoryPoint.Name(
                    name.location(), new Moment.AtRevision(wanted.getAsLong()))
                : name,
            PointRequest.Shape.WITH_HISTORY,
            isTrusting ? PointRequest.Dissent.ACCEPTED : PointRequest.Dissent.REFUSED);
    // An open file stays readable without its name, and so cannot be left behind.
    try (point) {
      History history =
          History.open(
              disk, point.built().file(), isTrusting ? History.Trust.NONE : History.Trust.PROVEN);
      return new PastPoint(
          history, history.revision(), history::close, point.exitCode(ExitCode.DONE));
    }
  }

  /// Opens another moment; one in the same file is read from what is open, which must stay so.
  PastPoint openOther(Disk disk, Invocation call, int argument) throws IOException {
    if (RepositoryPoint.findName(call, argument).isPresent()) {
      return open(disk, call, argument);
    }
    Point point = Point.of(disk, call.arguments().get(argument));
    return point.file().equals(history.file())
        ? new PastPoint(
            history, readable(history, wanted(call, point.revision())), () -> {}, ExitCode.DONE)
        : open(disk, call, argument);
  }

  private static long readable(History history, OptionalLong wanted) {
    return wanted.isPresent() ? history.requireReadable(wanted.getAsLong()) : history.revision();
  }

  private static OptionalLong wanted(Invocation call, OptionalLong named) {
    long flag = call.flags().known().containsKey(REVISION) ? call.number(REVISION) : 0;
    if (flag == 0) {
      return named;
    }
    if (flag < 0) {
      throw new CommandFailure(ExitCode.USAGE, "--rev expected 0 or more, found " + flag);
    }
    if (named.isPresent() && named.getAsLong() != flag) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--rev expected " + named.getAsLong() + " as in POINT@rev, or no --rev, found " + flag);
    }
    return OptionalLong.of(flag);
  }

  /// A db is often behind the log of its member: what is only there is not shown.
  static void noteLog(Disk disk, Invocation call, Point point) throws IOException {
    Optional<MemberDir> place =
        point.isDirectory()
            ? Optional.of(MemberDir.of(point.given()))
            : DirectoryState.around(disk, point.file());
    if (place.isEmpty()) {
      return;
    }
    try {
      DirectoryState state = DirectoryState.look(disk, place.get());
      if (point.isDirectory() && state.isReceived()) {
        note(call, state.receivedTold());
      }
      Optional<String> caveat =
          point.isDirectory() ? state.caveat() : state.caveatBeside(point.file());
      caveat.ifPresent(text -> note(call, text));
    } catch (Fault unreadable) {
      note(call, String.valueOf(unreadable.getMessage()));
    }
  }

  static void note(Invocation call, String text) {
    call.terminal().err().println("note: " + text);
  }

  /// {@return the key or prefix that an argument names}
  static Bytes key(Invocation call, int argument) {
    String word = call.arguments().get(argument);
    if (!call.isOn(HEX)) {
      return Bytes.of(RawWords.bytes(word));
    }
    try {
      return Bytes.fromHex(word);
    } catch (IllegalArgumentException notHex) {
      throw new CommandFailure(
          ExitCode.USAGE, "--hex expected pairs of hexadecimal digits, found " + word);
    }
  }

  /// {@return the prefix that an argument names, or the empty one}
  static Bytes prefix(Invocation call, int argument) {
    return call.arguments().size() > argument ? key(call, argument) : Bytes.EMPTY;
  }

  /// {@return the fault of a key that is not there; it may be in what a point is known to lack}
  Fault unlessIncomplete(NotFoundException absent) {
    return exitCode == ExitCode.DONE
        ? absent
        : new CorruptException(absent.getMessage() + "; it may be in what is missing");
  }

  @Override
  public void close() throws IOException {
    owned.close();
  }
}
