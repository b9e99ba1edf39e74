package io.fireweed.restore.v2;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.v2.StoreNode;
import io.fireweed.format.v2.StorePath;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.lease.LeaseTable;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/// Which nodes become which v3 keys. No two become the same: only directories end with a slash.
///
/// @param top the root of the keys
/// @param prefix stands before each path; a slash at its end is that of the path
public record KeyMapping(
    StoreNode top, Bytes prefix, Directories directories, Binary binary, Optional<TreeTime> time) {
  private static final Bytes SLASH = Bytes.ofUtf8("/");

  /// Which directories get a key of their own.
  public enum Directories {
    NONE,
    EMPTY,
    ALL
  }

  /// What becomes of values that are no UTF-8.
  public enum Binary {
    KEEP,
    BASE64,
    DROP
  }

  /// What becomes of a node.
  enum Fate {
    KEY,
    /// A directory that the paths below it show.
    IMPLIED,
    EMPTY_DIRECTORY,
    BINARY,
    EXPIRED
  }

  public KeyMapping {
    if (!prefix.isEmpty() && prefix.at(prefix.length() - 1) == '/') {
      prefix = prefix.slice(0, prefix.length() - 1);
    }
  }

  Fate fate(StoreNode node) {
    boolean isEmpty = node.children().isEmpty();
    if (node.equals(top) || (!isEmpty && directories != Directories.ALL)) {
      return Fate.IMPLIED;
    }
    if (node.expiresWith().filter(owner -> ttlSeconds(owner) == 0).isPresent()) {
      return Fate.EXPIRED;
    }
    if (node.isDirectory()) {
      return directories == Directories.NONE ? Fate.EMPTY_DIRECTORY : Fate.KEY;
    }
    return binary == Binary.DROP && isBinary(node) ? Fate.BINARY : Fate.KEY;
  }

  Bytes key(StoreNode node) {
    Bytes key = prefix.plus(node.pathFrom(top));
    return node.isDirectory() ? key.plus(SLASH) : key;
  }

  Bytes value(StoreNode node) {
    return binary == Binary.BASE64 && isBinary(node)
        ? Bytes.of(Base64.getEncoder().encode(node.value().toArray()))
        : node.value();
  }

  /// {@return the node that becomes this key}
  Optional<StoreNode> find(Bytes key) {
    if (!key.startsWith(prefix)) {
      return Optional.empty();
    }
    return top.find(StorePath.of(key.slice(prefix.length(), key.length())))
        .filter(node -> fate(node) == Fate.KEY && key(node).equals(key));
  }

  long ttlSeconds(StoreNode expiring) {
    Instant expiry = expiring.expiry().orElseThrow();
    if (time.isEmpty()) {
      throw new RefusedException(
          "%s expires at %s, but its remaining time is unknown, because nothing shows when the cluster stopped"
              .formatted(expiring.pathFrom(top), expiry),
          "say when it stopped: --at 2006-01-02T15:04:05Z; or --at now, which leaves out what has"
              + " expired");
    }
    return Math.min(time.get().secondsUntil(expiry), LeaseTable.MAX_TTL_SECONDS);
  }

  private static boolean isBinary(StoreNode node) {
    return node.value().findUtf8().isEmpty();
  }
}
