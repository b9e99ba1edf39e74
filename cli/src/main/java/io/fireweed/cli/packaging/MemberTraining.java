package io.fireweed.cli.packaging;

import io.fireweed.cli.etcd.Etcd;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.server.boot.RunningMember;
import io.fireweed.server.config.CommandLine;
import io.fireweed.server.config.Invocation;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/// `etcd` until its standard input ends: a JVM that a signal ends writes no record of its run.
final class MemberTraining {
  private MemberTraining() {}

  static void main(String[] args) throws IOException, InterruptedException {
    // Twice, so that a first start and a later one are both learned.
    if (CommandLine.read(List.of(args), Map.of()) instanceof Invocation.Run run) {
      try (RunningMember first = RunningMember.open(new LocalDisk(), run.config())) {
        first.ready().join();
      }
    }
    Thread.ofPlatform().start(() -> Etcd.main(args));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }
}
