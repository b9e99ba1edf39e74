package io.fireweed.format.v2;

import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A key or a directory. Nothing here recurses: a client chooses how deep the tree is.
public final class StoreNode {
  static final long NEVER = 0;

  final @Nullable StoreNode parent;
  final Bytes name;
  @Nullable TreeMap<Bytes, StoreNode> children;
  Bytes value = Bytes.EMPTY;
  long createdIndex;
  long modifiedIndex;
  long expiryNanos = NEVER;

  /// Makes a key, and enters it into its directory.
  StoreNode(@Nullable StoreNode parent, Bytes name, long index) {
    this.parent = parent;
    this.name = name;
    this.createdIndex = index;
    this.modifiedIndex = index;
    if (parent != null) {
      Objects.requireNonNull(parent.children).put(name, this);
    }
  }

  StoreNode asDirectory() {
    children = new TreeMap<>();
    return this;
  }

  public Bytes name() {
    return name;
  }

  public boolean isDirectory() {
    return children != null;
  }

  public Bytes value() {
    return value;
  }

  public long createdIndex() {
    return createdIndex;
  }

  public long modifiedIndex() {
    return modifiedIndex;
  }

  /// {@return when its own time to live ends}
  public Optional<Instant> expiry() {
    return expiryNanos == NEVER
        ? Optional.empty()
        : Optional.of(Instant.EPOCH.plusNanos(expiryNanos));
  }

  /// {@return the node whose expiry ends this one first: itself, or a directory above it}
  public Optional<StoreNode> expiresWith() {
    StoreNode first = null;
    for (StoreNode at = this; at != null; at = at.parent) {
      if (at.expiryNanos != NEVER && (first == null || at.expiryNanos <= first.expiryNanos)) {
        first = at;
      }
    }
    return Optional.ofNullable(first);
  }

  /// {@return whether etcd leaves it out of a listing of the root: a name on the way begins with
  /// `_`}
  public boolean isHidden() {
    for (StoreNode at = this; at != null; at = at.parent) {
      if (!at.name.isEmpty() && at.name.at(0) == '_') {
        return true;
      }
    }
    return false;
  }

  /// {@return its path if `top`, which is above it or itself, were the root}
  public Bytes pathFrom(StoreNode top) {
    Deque<Bytes> names = new ArrayDeque<>();
    for (StoreNode at = this; at != null && !at.equals(top); at = at.parent) {
      names.push(at.name);
    }
    ByteArrayOutputStream path = new ByteArrayOutputStream();
    for (Bytes each : names) {
      path.write('/');
      path.writeBytes(each.toArray());
    }
    return names.isEmpty() ? Bytes.ofUtf8("/") : Bytes.of(path.toByteArray());
  }

  /// {@return what is directly in it, by name}
  public Collection<StoreNode> children() {
    return children == null ? List.of() : Collections.unmodifiableCollection(children.values());
  }

  public Optional<StoreNode> find(StorePath path) {
    Optional<StoreNode> at = Optional.of(this);
    for (Bytes each : path.names()) {
      at = at.flatMap(node -> node.child(each));
    }
    return at;
  }

  Optional<StoreNode> child(Bytes childName) {
    return children == null ? Optional.empty() : Optional.ofNullable(children.get(childName));
  }

  /// {@return itself and all below it: by name, each directory before its content}
  public Stream<StoreNode> walk() {
    Deque<Iterator<StoreNode>> open = new ArrayDeque<>();
    return Stream.iterate(
            Optional.of(this), Optional::isPresent, node -> node.orElseThrow().next(open))
        .map(Optional::orElseThrow);
  }

  private Optional<StoreNode> next(Deque<Iterator<StoreNode>> open) {
    open.push(children().iterator());
    while (!open.isEmpty() && !open.getFirst().hasNext()) {
      open.pop();
    }
    return open.isEmpty() ? Optional.empty() : Optional.of(open.getFirst().next());
  }
}
