package io.fireweed.restore.drill;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Where the members of a trial cluster listen: on Unix sockets in a folder that only this user can
/// enter. They have no port, which every user of the machine could reach.
///
/// etcd accepts a peer's socket only in the form `unix://NAME:NUMBER`, and takes that for a file in
/// its working directory. So the members run in the folder, and their sockets have such names.
record TrialSockets(Path folder, List<Member> members) {
  private static final String SCHEME = "unix://";

  /// One member to be.
  record Member(String name, Path folder) {
    /// {@return where clients connect, from any directory}
    String clientUrl() {
      return SCHEME + folder.resolve(clientSocket());
    }

    /// {@return the same socket, as the members name it}
    String relativeClientUrl() {
      return SCHEME + clientSocket();
    }

    String peerUrl() {
      return SCHEME + name + ":2380";
    }

    private String clientSocket() {
      return name + ":2379";
    }
  }

  TrialSockets {
    members = List.copyOf(members);
  }

  /// {@return those of three members}
  static TrialSockets in(Path folder) {
    return new TrialSockets(
        folder, Stream.of("m1", "m2", "m3").map(name -> new Member(name, folder)).toList());
  }

  /// {@return sockets that are written into files only}
  static TrialSockets onPaper() {
    return in(Path.of(""));
  }

  /// {@return those of the first member alone}
  TrialSockets first() {
    return new TrialSockets(folder, List.of(members.getFirst()));
  }

  /// {@return `m1=unix://m1:2380,m2=…`}
  String pairs() {
    return members.stream().map(m -> m.name() + "=" + m.peerUrl()).collect(Collectors.joining(","));
  }
}
