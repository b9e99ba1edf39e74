package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.directory.RevisionCeiling;
import java.util.Optional;

/// `--bump`, of the commands that make members or a snapshot from a point.
public final class BumpFlag {
  public static final String NAME = "bump";

  /// A file cannot tell how far its cluster went on. A fixed amount is equal on every machine.
  public static final Optional<Bump> FOR_A_FILE = Optional.of(new Bump.By(RevisionCeiling.MARGIN));

  public static final Optional<Bump> AUTO = Optional.empty();

  private BumpFlag() {}

  public static Flag flag() {
    return Flag.string(
        NAME,
        "",
        "how far to raise the revision: `auto|N|none`; by default auto for a repository, and "
            + RevisionCeiling.MARGIN
            + " or a multiple for a file");
  }

  /// {@return the bump that the flag says, or else `usual`; nothing for auto}
  public static Optional<Bump> of(Invocation call, Optional<Bump> usual) {
    if (!call.isGiven(NAME)) {
      return usual;
    }
    String word = call.text(NAME);
    try {
      return switch (word) {
        case "auto" -> AUTO;
        case "none" -> Optional.of(new Bump.None());
        default -> Optional.of(new Bump.By(Long.parseLong(word)));
      };
    } catch (IllegalArgumentException notCount) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--bump must be auto, none or a number from 1, not "
              + (word.isEmpty() ? "an empty text" : Printable.text(Bytes.ofUtf8(word))));
    }
  }
}
