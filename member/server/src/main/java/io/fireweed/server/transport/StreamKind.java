package io.fireweed.server.transport;

/// The two streams that each member opens to each other one, to be written to.
///
/// Source: etcd rafthttp, 3.4.23 to 3.7.1.
enum StreamKind {
  /// Appends alone, in short frames: [AppendFrames].
  APPENDS("msgapp", "stream MsgApp v2"),
  /// Everything but snapshots: [MessageFrames].
  MESSAGES("message", "stream Message");

  private final String path;
  private final String label;

  StreamKind(String path, String label) {
    this.path = path;
    this.label = label;
  }

  /// {@return its part of the path}
  String path() {
    return path;
  }

  /// {@return what etcd's log calls it}
  String label() {
    return label;
  }
}
