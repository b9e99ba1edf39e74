import io.fireweed.testkit.embedded.EmbeddedCluster;
import io.fireweed.testkit.embedded.EmbeddedEtcd;

/// Prints the milliseconds of six starts in one JVM, of a `member` or a `cluster`.
class Starts {
  public static void main(String[] args) throws Exception {
    for (int i = 0; i < 6; i++) {
      long began = System.nanoTime();
      try (var _ = args[0].equals("cluster") ? EmbeddedCluster.start() : EmbeddedEtcd.start()) {
        System.out.println((System.nanoTime() - began) / 1_000_000);
      }
    }
  }
}
