package io.fireweed.undo.revert;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.author.Authorship;
import io.fireweed.kubernetes.author.Managers;
import io.fireweed.kubernetes.author.Version;
import io.fireweed.kubernetes.key.CompactionKey;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.kubernetes.revival.AutomaticObjects;
import io.fireweed.kubernetes.value.Intent;
import io.fireweed.kubernetes.value.StoredValue;
import java.util.Optional;

/// A write as the cluster's own history has it. Values are decrypted, and empty if they are absent.
///
/// @param object nothing for a plain key
/// @param hasLease whether the key had or has one
record LiveWrite(
    long revision,
    Bytes key,
    Optional<ObjectKey> object,
    Bytes before,
    Bytes after,
    boolean hasLease) {
  /// {@return whether it deletes an object, or leaves it terminating}
  boolean isRemoval() {
    return after.isEmpty() || isTerminating(after);
  }

  /// {@return whether it is certainly in no change: status, noise, or the work of a controller}
  boolean isRoutine() {
    if (object.isEmpty()) {
      return key.equals(CompactionKey.BYTES);
    }
    ObjectKey name = object.get();
    if (name.isNoise() || Touches.isApiServersOwn(name) || keepsIntent()) {
      return true;
    }
    Bytes value = after.isEmpty() ? before : after;
    Optional<Metadata> metadata = Metadata.find(value);
    boolean isControlled =
        metadata.filter(Metadata::hasController).isPresent()
            && (!isRemoval() || Managers.isUsuallyControlled(name));
    boolean isAutomatic =
        metadata.filter(found -> AutomaticObjects.includes(name, found, value)).isPresent();
    return (isControlled || isAutomatic)
        && Intent.find(key, value).stream()
            .flatMap(intent -> intent.managers().stream())
            .noneMatch(Managers::isCommand);
  }

  /// {@return whether its fields show that somebody else than Fireweed or Kubernetes has edited it}
  boolean isEditOfOthers() {
    if (keepsIntent() || isTerminating(before)) {
      return false;
    }
    Optional<Version> earlier = Version.find(key, before, StoredValue.Secrets.SHOWN);
    Optional<Version> later = Version.find(key, after, StoredValue.Secrets.SHOWN);
    if (earlier.isEmpty()
        || later.isEmpty()
        || later.get().changesSince(earlier.get()).first().isEmpty()) {
      return false;
    }
    Authorship author = Authorship.ofUpdate(earlier.get(), later.get());
    return !author.manager().isEmpty()
        && !author.isRewound()
        && !Managers.isFireweed(author.manager())
        && !Managers.isKubernetes(author.manager());
  }

  private boolean keepsIntent() {
    Optional<Long> digest = Intent.find(key, after).map(Intent::digest);
    return digest.isPresent()
        && digest.equals(Intent.find(key, before).map(Intent::digest))
        && isTerminating(before) == isTerminating(after);
  }

  private static boolean isTerminating(Bytes value) {
    return Metadata.find(value).filter(Metadata::isTerminating).isPresent();
  }
}
