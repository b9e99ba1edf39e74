package io.fireweed.format.v2;

import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The names that lead to a node. Empty names and `.` mean nothing, `..` goes up, but not above the
/// root.
public record StorePath(List<Bytes> names) {
  /// Where the keys of clients are.
  public static final StorePath KEYS = of("/1");

  public StorePath {
    names = List.copyOf(names);
  }

  public static StorePath of(String path) {
    return of(Bytes.ofUtf8(path));
  }

  public static StorePath of(Bytes path) {
    List<Bytes> names = new ArrayList<>();
    int begin = 0;
    for (int end = 0; end <= path.length(); end++) {
      if (end == path.length() || path.at(end) == '/') {
        Bytes name = path.slice(begin, end);
        switch (name.length() > 2 ? "name" : name.toUtf8()) {
          case "", "." -> {}
          case ".." -> {
            if (!names.isEmpty()) {
              names.removeLast();
            }
          }
          default -> names.add(name);
        }
        begin = end + 1;
      }
    }
    return new StorePath(names);
  }

  StorePath child(String name) {
    List<Bytes> longer = new ArrayList<>(names);
    longer.add(Bytes.ofUtf8(name));
    return new StorePath(longer);
  }

  /// {@return whether this is `/`, `/0` or `/1`, which no request changes}
  boolean isReadOnly() {
    return names.isEmpty()
        || (names.size() == 1 && List.of("0", "1").contains(names.getFirst().toUtf8()));
  }
}
