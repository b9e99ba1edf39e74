package io.fireweed.format.v2;

import io.fireweed.format.wire.Bytes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/// The tree and its index. A request that succeeds takes the next index; one that fails is in the
/// log all the same, and changes nothing.
///
/// | request | effect |
/// |---|---|
/// | set, create | a new node, also in place of a key; missing directories get the same index |
/// | create in order | the same, named by that index in 20 digits |
/// | update, compare and swap | value, modified index, expiry; of a directory the expiry alone |
/// | refresh | any of these with the value that is there |
/// | delete | one index, however much is below |
/// | `SYNC` | what has expired by its time goes, earliest first, one index each |
///
/// Source: etcd 2.3.8, 3.4.23 and 3.5.30, the v2 store and its applier.
public final class Store {
  /// A new node that is to expire before the year 2000 never does: its time to live overflowed.
  private static final long EARLIEST_EXPIRY_NANOS = 946_684_800_000_000_000L;

  private final StoreNode root;
  private final TreeSet<StoreNode> expiring;
  private long index;
  private Optional<Instant> clock = Optional.empty();

  Store(StoreNode root, long index) {
    this.root = root;
    this.index = index;
    this.expiring =
        new TreeSet<>(
            Comparator.<StoreNode>comparingLong(node -> node.expiryNanos)
                .thenComparing(node -> node.pathFrom(root)));
    for (Bytes name : List.of(Bytes.ofUtf8("0"), Bytes.ofUtf8("1"))) {
      if (root.child(name).isEmpty()) {
        new StoreNode(root, name, 0).asDirectory();
      }
    }
    root.walk().filter(node -> node.expiryNanos != StoreNode.NEVER).forEach(expiring::add);
  }

  /// {@return the store before the first entry}
  public static Store empty() {
    return new Store(new StoreNode(null, Bytes.EMPTY, 0).asDirectory(), 0);
  }

  /// {@return everything: `/0` the cluster, `/1` the keys, `/2` users and roles}
  public StoreNode root() {
    return root;
  }

  /// {@return what clients see as the root}
  public StoreNode keys() {
    return root.find(StorePath.KEYS).orElseThrow();
  }

  /// {@return what etcd sends as `X-Etcd-Index`}
  public long index() {
    return index;
  }

  /// {@return the time of the last `SYNC`, if it is recent} A leader logs two a second, but only
  /// while something is to expire.
  public Optional<Instant> clock() {
    return clock;
  }

  public Optional<Instant> firstExpiry() {
    return expiring.isEmpty() ? Optional.empty() : expiring.first().expiry();
  }

  void apply(StoreRequest request) {
    StorePath path = StorePath.of(request.path);
    switch (request.method) {
      case "PUT" -> put(path, request);
      case "POST" -> {
        String digits = Long.toUnsignedString(index + 1);
        create(path.child("0".repeat(20 - digits.length()) + digits), request);
      }
      case "DELETE" ->
          changeable(path).filter(node -> mayDelete(node, request)).ifPresent(this::delete);
      case "SYNC" -> expire(request.timeNanos);
      default -> {}
    }
    if (expiring.isEmpty()) {
      clock = Optional.empty();
    }
  }

  /// {@return whether the request would give a directory another expiry}
  boolean updatesDirectory(StoreRequest request) {
    return request.method.equals("PUT")
        && request.existence == StoreRequest.Existence.PRESENT
        && changeable(StorePath.of(request.path))
            .filter(node -> node.isDirectory() && mayUpdate(node, request))
            .isPresent();
  }

  private void put(StorePath path, StoreRequest request) {
    Optional<StoreNode> known = changeable(path);
    Bytes value = request.isRefresh && known.isPresent() ? known.get().value : request.value;
    if (request.existence == StoreRequest.Existence.ABSENT) {
      create(path, request);
    } else if (!request.isSet()) {
      known
          .filter(node -> mayUpdate(node, request))
          .ifPresent(node -> update(node, value, request.expiryNanos));
    } else if (known.isPresent() || !request.isRefresh) {
      set(path, value).ifPresent(node -> shape(node, request));
    }
  }

  private static boolean mayUpdate(StoreNode node, StoreRequest request) {
    return request.compares()
        ? request.matches(node)
        : !node.isDirectory() || request.value.isEmpty();
  }

  private static boolean mayDelete(StoreNode node, StoreRequest request) {
    if (request.compares()) {
      return request.matches(node);
    }
    return !node.isDirectory()
        || request.isRecursive
        || (request.isDirectory && node.children().isEmpty());
  }

  private Optional<StoreNode> changeable(StorePath path) {
    return path.isReadOnly() ? Optional.empty() : root.find(path);
  }

  private void create(StorePath path, StoreRequest request) {
    if (root.find(path).isEmpty()) {
      set(path, request.value).ifPresent(node -> shape(node, request));
    }
  }

  private void shape(StoreNode made, StoreRequest request) {
    if (request.isDirectory) {
      made.asDirectory().value = Bytes.EMPTY;
    }
    if (request.expiryNanos >= EARLIEST_EXPIRY_NANOS) {
      schedule(made, request.expiryNanos);
    }
  }

  /// {@return a new key, unless a key is on the way to it or a directory in its place}
  Optional<StoreNode> set(StorePath path, Bytes value) {
    if (path.isReadOnly()) {
      return Optional.empty();
    }
    StoreNode at = root;
    for (Bytes name : path.names().subList(0, path.names().size() - 1)) {
      StoreNode above = at;
      at = above.child(name).orElseGet(() -> new StoreNode(above, name, index + 1).asDirectory());
      if (!at.isDirectory()) {
        return Optional.empty();
      }
    }
    Optional<StoreNode> old = at.child(path.names().getLast());
    if (old.filter(StoreNode::isDirectory).isPresent()) {
      return Optional.empty();
    }
    old.ifPresent(expiring::remove);
    StoreNode made = new StoreNode(at, path.names().getLast(), ++index);
    made.value = value;
    return Optional.of(made);
  }

  void update(StoreNode node, Bytes value, long expiryNanos) {
    index++;
    if (!node.isDirectory()) {
      node.value = value;
      node.modifiedIndex = index;
    }
    schedule(node, expiryNanos);
  }

  void delete(StoreNode node) {
    index++;
    node.walk().forEach(expiring::remove);
    Objects.requireNonNull(Objects.requireNonNull(node.parent).children).remove(node.name);
  }

  private void schedule(StoreNode node, long expiryNanos) {
    expiring.remove(node);
    node.expiryNanos = expiryNanos;
    if (expiryNanos != StoreNode.NEVER) {
      expiring.add(node);
    }
  }

  private void expire(long nowNanos) {
    while (!expiring.isEmpty() && expiring.first().expiryNanos <= nowNanos) {
      delete(expiring.first());
    }
    clock = Optional.of(Instant.EPOCH.plusNanos(nowNanos));
  }
}
