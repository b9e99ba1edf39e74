package io.fireweed.undo.putback;

import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fireweed.archive.object.AgeFile;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.NamedOutput;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A [PlanFile] that outlives its command. It holds values, so it is encrypted with age if the
/// caller has an identity.
///
/// @param keys only their identities count, so that the caller can always open the file again
public record SavedPlan(Path path, Keys keys) {
  private static final int HEAD_BYTES = 64;

  /// Saves a plan from scratch as this new file, readable by its owner alone.
  void writeFrom(Path source) throws IOException {
    try (AtomicFile copy = AtomicFile.create(LocalDisk.allowingShares(), path)) {
      try (OutputStream stored = inPieces(copy.file().path(), WRITE);
          OutputStream plain =
              keys.hasIdentity() ? AgeFile.encrypt(stored, keys.toOwnIdentities()) : stored) {
        Files.copy(source, plain);
      }
      copy.publish();
    }
  }

  /// @param scratch takes the decrypted plan
  PlanFile open(Scratch scratch) throws IOException {
    if (scratch.disk().kind(path) != FileKind.REGULAR || !isEncrypted()) {
      return PlanFile.open(scratch.disk(), path);
    }
    Path decrypted = scratch.fresh("saved-plan");
    try (BufferedInputStream stored = new BufferedInputStream(Files.newInputStream(path));
        InputStream plain = decrypt(stored);
        OutputStream out = inPieces(decrypted, StandardOpenOption.CREATE_NEW)) {
      plain.transferTo(out);
    } catch (CorruptException damaged) {
      throw new CorruptException(String.valueOf(damaged.getMessage()), PlanFile.HINT);
    }
    return PlanFile.open(scratch.disk(), decrypted, path);
  }

  private boolean isEncrypted() throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return AgeFile.begins(in.readNBytes(HEAD_BYTES));
    }
  }

  private InputStream decrypt(BufferedInputStream stored) throws IOException {
    try {
      return AgeFile.decrypt(stored, keys, path.toString());
    } catch (RefusedException otherKeys) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          otherKeys.getMessage() + "; nothing was written",
          "name the recovery kit or age key with which put-back saved it: --identity KIT");
    }
  }

  private static OutputStream inPieces(Path file, OpenOption how) throws IOException {
    return new BufferedOutputStream(NamedOutput.open(file, how, DSYNC), PlanWriter.PIECE_BYTES);
  }
}
