package io.fireweed.cli.packaging;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.HeadStart;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.etcdctl.EtcdCtl;
import io.fireweed.cli.etcdutl.EtcdUtl;
import io.fireweed.cli.fireweed.Fireweed;
import java.util.Arrays;

/// Runs each argument as a call of a tool, such as `etcdctl get key`, all in one JVM. The first
/// that fails ends it.
final class ToolTraining {
  private ToolTraining() {}

  static void main(String[] calls) {
    HeadStart.forClient();
    for (String call : calls) {
      String[] words = call.split(" ", -1);
      int code = tool(words[0]).run(Arrays.copyOfRange(words, 1, words.length));
      if (code != 0) {
        System.err.println(call + ": expected exit code 0, found " + code);
        Runtime.getRuntime().halt(code);
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private static CommandLine tool(String name) {
    return switch (name) {
      case "etcdctl" -> new CommandLine(EtcdCtl.program(), Dialect.ETCD, Terminal.system());
      case "etcdutl" -> new CommandLine(EtcdUtl.program(), Dialect.ETCD, Terminal.system());
      case "fireweed" -> new CommandLine(Fireweed.program(), Dialect.FIREWEED, Terminal.system());
      default -> throw new IllegalArgumentException("no tool is called " + name);
    };
  }
}
