package io.fireweed.store.s3;

import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.Names;
import io.fireweed.store.OldVersions;
import io.fireweed.store.remote.Attempts;
import io.fireweed.store.remote.ResumingInput;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Tries on a test object whether deleting an old version spares the current one.
///
/// A version id proves nothing: Garage gives one for each upload, ignores it in a deletion, and so
/// deletes the object itself.
record S3VersionTrial(S3Remote remote, S3VersionCalls calls) {
  /// Each run of a timer makes a trial. Where so much is left of those in the same hour, no further
  /// test object is written unless an earlier one can be deleted.
  private static final int MAX_LEFTOVERS = 4;

  /// @param folder one that the credentials may write to; empty, or ending with `/`
  OldVersions run(String folder) throws IOException {
    // Lists ignore a folder with a dot, and the documented permissions cover the name split.
    String start =
        folder + ".probe-" + Duration.between(Instant.EPOCH, Instant.now()).toHours() + "-";
    try {
      Optional<List<S3VersionCalls.Version>> listed = calls.findAll(start);
      if (listed.isEmpty()) {
        return new OldVersions.NotKept();
      }
      List<S3VersionCalls.Version> left =
          listed.get().stream().filter(one -> one.name().startsWith(start)).toList();
      if (left.size() >= MAX_LEFTOVERS) {
        calls.delete(left.getLast().name(), left.getLast().id());
      }
      return tryOn(start + Names.unique() + "/split");
    } catch (RefusedException refusal) {
      return new OldVersions.Protected(
          Attempts.withoutServersWords(FailureText.of(refusal))
              .replaceFirst(".*" + Pattern.quote(start) + ".*?: ", ""));
    }
  }

  private OldVersions tryOn(String name) throws IOException {
    try {
      Optional<String> old = S3VersionCalls.findId(remote.upload(name, new byte[1]));
      Optional<String> current = S3VersionCalls.findId(remote.upload(name, new byte[2]));
      if (old.isEmpty() || current.isEmpty() || old.equals(current)) {
        remote.delete(name);
        return new OldVersions.NotKept();
      }
      calls.delete(name, old.get());
      boolean isSpared = holds(name, new byte[2]);
      calls.delete(name, current.get());
      return isSpared
          ? new OldVersions.Deletable()
          : new OldVersions.Protected("on a test object, that removed the current version too");
    } catch (Fault failure) {
      try {
        remote.delete(name);
      } catch (Fault also) {
        failure.addSuppressed(also);
      }
      throw failure;
    }
  }

  private boolean holds(String name, byte[] content) throws IOException {
    try (InputStream in = new ResumingInput(remote, calls.attempts(), name)) {
      return Arrays.equals(in.readNBytes(content.length + 1), content);
    } catch (NotFoundException deleted) {
      return false;
    }
  }
}
