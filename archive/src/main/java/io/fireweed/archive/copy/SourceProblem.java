package io.fireweed.archive.copy;

import io.fireweed.format.wire.Bytes;

/// Something wrong with one file of the source.
///
/// @param version tells apart the contents of a file that is replaced regularly; else empty
record SourceProblem(Kind kind, String path, String version) {
  enum Kind {
    LOST("is gone"),
    DAMAGED("is damaged, or was overwritten"),
    NEWER_FORMAT("has a format that this release cannot read"),
    OTHER_KEYS("was written with other keys"),
    SET_BACK("was set back to an earlier revision"),
    SECOND_RECORD("is a second record of how its history began"),
    OTHER_CLUSTER("holds a cluster that contradicts the backups, and that no restore explains"),
    ARCHIVED("is archived, and cannot be read");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  SourceProblem(Kind kind, String path) {
    this(kind, path, "");
  }

  /// {@return what an acknowledgement remembers}
  String key() {
    return kind.name() + ":" + path + ":" + version;
  }

  String text() {
    return Bytes.ofUtf8(path) + " " + kind.words;
  }
}
