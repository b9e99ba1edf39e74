package io.fireweed.restore.drill;

import io.fireweed.host.ListenCheck;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Where the members of the trial cluster listen, all on 127.0.0.1.
record TrialPorts(List<Member> members) {
  private static final List<String> THREE = List.of("m1", "m2", "m3");

  /// Below those that systems hand out by themselves: members that start dial each other, and such
  /// a connection must not get the port of one that comes later.
  private static final int FIRST = 12_000;
  private static final int COUNT = 4_000;
  private static final int STRIDE = 7_919;

  private static int next = (int) (ProcessHandle.current().pid() * STRIDE % COUNT);

  /// One member to be.
  record Member(String name, int clientPort, int peerPort) {
    String clientUrl() {
      return loopback(clientPort);
    }

    String peerUrl() {
      return loopback(peerPort);
    }
  }

  TrialPorts {
    members = List.copyOf(members);
  }

  /// {@return ports that are written into files only}
  static TrialPorts onPaper() {
    return new TrialPorts(
        List.of(
            new Member("m1", 2379, 2380),
            new Member("m2", 2479, 2480),
            new Member("m3", 2579, 2580)));
  }

  /// {@return ports for three members that nobody holds now; somebody may take one before they do}
  static TrialPorts free() throws IOException {
    List<Member> members = new ArrayList<>();
    for (String name : THREE) {
      members.add(new Member(name, freePort(), freePort()));
    }
    return new TrialPorts(members);
  }

  /// {@return those of the first member alone}
  TrialPorts first() {
    return new TrialPorts(List.of(members.getFirst()));
  }

  /// None is named twice before all the others.
  private static synchronized int freePort() throws IOException {
    for (int tried = 0; tried < COUNT; tried++) {
      int port = FIRST + next;
      next = (next + 1) % COUNT;
      if (isFree(port)) {
        return port;
      }
    }
    throw new IOException("no port of 127.0.0.1 is free from " + FIRST + " on");
  }

  private static boolean isFree(int port) throws IOException {
    try {
      ListenCheck.requireFree(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
      return true;
    } catch (BindException taken) {
      return false;
    }
  }

  /// {@return `m1=http://127.0.0.1:…,m2=…`}
  String pairs() {
    return members.stream().map(m -> m.name() + "=" + m.peerUrl()).collect(Collectors.joining(","));
  }

  private static String loopback(int port) {
    return "http://127.0.0.1:" + port;
  }
}
