package io.fireweed.archive.copy;

import io.fireweed.archive.catalog.KeyFlags;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.ObjectStore.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A listed file, and what its path says that it is.
record RepositoryFile(Entry entry, Role role, Optional<ObjectName> object) {
  /// No label is longer.
  static final int MAX_SMALL_BYTES = 1 << 20;

  private static final String WORD = "\\w[\\w.-]{0,99}";
  private static final String CLUSTER = "(?!(?:plans|survivors|repository)/)" + WORD + "/";
  private static final String HISTORY = CLUSTER + WORD + "/(?!head/)" + WORD + "/";

  /// The kinds of paths. The first that matches counts.
  enum Role {
    /// An object of a history, whose name has its digest.
    OBJECT(HISTORY + "(?:files/)?([a-z]+-\\d{12,19}-[^/]+)"),
    SURVIVOR("survivors/[0-9a-f]{1,32}-([^/]+)"),
    MARK(Repository.MARK),
    FLAG(HISTORY + "(?:ended|split|beside-[0-9a-f]{16})|" + CLUSTER + KeyFlags.NAME),
    /// What speaks only of processes that run now.
    CLAIM("founder|" + CLUSTER + "turns/.*|plans/slot-.*|plans/plan-[0-9a-f]+-down\\..*"),
    PLAN("plans/plan-[0-9a-f]{1,32}-[\\w.@-]{1,200}\\.txt"),
    PIN("plans/pin-[\\w.-]{1,200}\\.txt"),
    ACCEPTANCE(CLUSTER + "accepted/acceptance-\\d{1,18}\\.txt"),
    DRILL(CLUSTER + "drills/drill-[\\w.-]{1,200}\\.txt"),
    HEAD(CLUSTER + WORD + "/" + Head.NAME),
    /// An operator's own file, which keeps the objects that it names from expiry.
    NOTE("plans/.+"),
    FOREIGN("(?s).*");

    private final Pattern paths;

    Role(String paths) {
      this.paths = Pattern.compile(paths);
    }

    boolean matches(String path) {
      return paths.matcher(path).matches();
    }
  }

  static RepositoryFile of(Entry entry) {
    for (Role role : Role.values()) {
      Matcher path = role.paths.matcher(entry.name());
      if (path.matches()) {
        Optional<ObjectName> object =
            path.groupCount() == 0 ? Optional.empty() : ObjectName.parse(path.group(1));
        if (path.groupCount() == 0 || object.isPresent()) {
          return new RepositoryFile(entry, role, object);
        }
      }
    }
    throw new IllegalStateException("the last role matches every path");
  }

  /// {@return the first [#MAX_SMALL_BYTES] of a file, if it is there}
  static Optional<Bytes> findContent(ObjectStore store, String path) throws IOException {
    try (InputStream in = store.open(path)) {
      return Optional.of(Bytes.of(in.readNBytes(MAX_SMALL_BYTES)));
    } catch (NotFoundException absent) {
      return Optional.empty();
    }
  }

  /// {@return the folder that holds a file or folder}
  static String above(String path) {
    return path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
  }

  String path() {
    return entry.name();
  }

  String folder() {
    return above(path());
  }

  /// {@return the name of the cluster, for a file in a cluster's folder}
  String cluster() {
    return path().substring(0, path().indexOf('/'));
  }

  ObjectName name() {
    return object.orElseThrow();
  }

  boolean is(ObjectKind kind) {
    return role == Role.OBJECT && name().kind() == kind;
  }

  boolean isOnline() {
    return entry.tier() == ObjectStore.Tier.ONLINE;
  }

  /// {@return the content as a label of this file's kind} Its seal is not checked.
  Label decode(Bytes content) {
    String kind =
        object.map(name -> name.kind().word()).orElse(role.name().toLowerCase(Locale.ROOT));
    return Label.decode(content, kind, Keys.NONE, path());
  }
}
