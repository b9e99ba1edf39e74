package io.fireweed.store.s3;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.Names;
import io.fireweed.store.OldVersions;
import io.fireweed.store.Step;
import io.fireweed.store.http.ServerAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/// Deletes the old versions of the few objects that are replaced every few seconds.
///
/// Stores other than Amazon's may limit the versions of one key, and then refuse every write to it.
/// So there these objects are written without a lock. None of them holds data, and no version is
/// deleted before an [S3VersionTrial] has passed. A store that refuses the deletion fails no write.
final class S3Versions {
  /// A machine's head, the claim to write ticks, and the flag of a split.
  private static final Pattern REPLACED_OFTEN = Pattern.compile("(.*/)?(head|turns/ticks|split)");

  /// Only a list shows what other processes have left. It is also the next try after a refusal.
  private static final int WRITES_A_LIST = 100;

  private static final int MAX_REFUSALS = 3;

  private final S3VersionCalls calls;
  private final S3VersionTrial trial;
  private final boolean mayBeLimited;
  private final Map<String, Written> written = new ConcurrentHashMap<>();
  private volatile boolean isVersioned;
  private volatile boolean hasPassedTrial;

  /// The last write of an object by this process.
  ///
  /// @param count of the writes since its versions were listed
  private record Written(String version, int count, boolean mayDelete) {}

  /// @param endpoint nothing for Amazon's
  S3Versions(S3Remote remote, S3VersionCalls calls, Optional<ServerAddress> endpoint) {
    this.calls = calls;
    this.trial = new S3VersionTrial(remote, calls);
    this.mayBeLimited = endpoint.filter(server -> !server.isOfAmazon()).isPresent();
  }

  boolean prunes(String name) {
    return mayBeLimited && REPLACED_OFTEN.matcher(name).matches();
  }

  /// {@return what becomes of old versions} Only an earlier write shows whether there are any.
  OldVersions examine() throws IOException {
    if (!isVersioned) {
      return new OldVersions.NotKept();
    }
    // In a new folder, no locked leftover hides that the operator has mended the bucket.
    return mayBeLimited ? trial.run(".probe-" + Names.unique() + "/") : new OldVersions.Kept();
  }

  /// Carries out a write, and deletes what it has replaced if this [#prunes] the object.
  void write(String name, Step<PutObjectResponse> put) throws IOException {
    // Taken before the write, so that it cannot be a newer version from another thread.
    Written last = written.remove(name);
    String version = S3VersionCalls.findId(makingRoom(name, put)).orElse("");
    if (version.isEmpty()) {
      return;
    }
    isVersioned = true;
    if (!prunes(name)) {
      return;
    }
    if (last == null || last.count() >= WRITES_A_LIST) {
      int _ = deleteListed(name, version);
      written.put(name, new Written(version, 1, /* mayDelete= */ true));
    } else {
      boolean isDeleted =
          last.mayDelete()
              && !last.version().equals(version)
              && passesTrial(name)
              && tryToDelete(name, last.version());
      written.put(name, new Written(version, last.count() + 1, isDeleted));
    }
  }

  /// Has the next write of an object list its versions, since deleting it leaves a marker.
  void forget(String name) {
    written.remove(name);
  }

  /// Stores differ in the error that they give at their limit.
  private PutObjectResponse makingRoom(String name, Step<PutObjectResponse> put)
      throws IOException {
    try {
      return put.run();
    } catch (RefusedException refusal) {
      if (!prunes(name) || deleteListed(name, "") == 0) {
        throw refusal;
      }
      return put.run();
    }
  }

  /// {@return how many old versions it has deleted}
  ///
  /// @param own the version just written, which a store may have put behind an earlier one
  private int deleteListed(String name, String own) throws IOException {
    List<String> old;
    try {
      old =
          calls.findAll(name).orElse(List.of()).stream()
              .filter(one -> one.name().equals(name) && one.isOld() && !one.id().equals(own))
              .map(S3VersionCalls.Version::id)
              .toList();
    } catch (Fault unlisted) {
      return 0;
    }
    if (old.isEmpty() || !passesTrial(name)) {
      return 0;
    }
    int deletedCount = 0;
    for (int i = 0; i < old.size() && i - deletedCount < MAX_REFUSALS; i++) {
      deletedCount += tryToDelete(name, old.get(i)) ? 1 : 0;
    }
    return deletedCount;
  }

  private boolean passesTrial(String beside) throws IOException {
    try {
      if (!hasPassedTrial
          && trial.run(beside.substring(0, beside.lastIndexOf('/') + 1))
              instanceof OldVersions.Deletable) {
        hasPassedTrial = true;
      }
      return hasPassedTrial;
    } catch (Fault undecided) {
      return false;
    }
  }

  private boolean tryToDelete(String name, String version) throws IOException {
    try {
      calls.delete(name, version);
      return true;
    } catch (Fault kept) {
      return false;
    }
  }
}
