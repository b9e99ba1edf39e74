package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.UserLogin;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Progress;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A session that lasts gives in each step what a new process would.
@Tag("backup")
@Tag("gate")
class CaptureSessionIT {
  @TempDir Path folder;

  @Test
  void stepsShareTheirConnectionAndStillSeeEveryChange() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      saver.client = saver.client.withLogin(new UserLogin("root", "sesame"));
      site.etcdctl("user add root:sesame");
      try (ObjectStore store = Stores.open(saver.location, Map.of());
          CaptureSession session =
              new CaptureSession(saver.job(store), InstantSource.system(), Progress.NONE)) {
        site.put("a", "0");
        assertThat(session.step().base()).isPresent();
        Set<String> connections = connections(site);
        long revision = site.put("a", "1");
        BackupReport second = session.step();
        assertThat(second.revision()).isEqualTo(revision);
        assertThat(second.stored()).hasSize(1);
        assertThat(connections(site)).hasSize(2).isSubsetOf(connections);

        site.etcdctl("auth enable");
        assertThat(session.step().notes())
            .map(Advice::text)
            .singleElement()
            .asString()
            .contains("users or roles");
        site.etcdctl("--user=root:sesame auth disable");
        assertThat(session.step().notes())
            .map(Advice::text)
            .singleElement()
            .asString()
            .contains("users or roles");

        site.close();
        assertThatThrownBy(session::step).isInstanceOf(UnavailableException.class);
        site.start();
        site.put("b", "1");
        assertThat(session.step().base()).isEmpty();
      }
      assertThat(saver.pairsAt("@latest")).containsExactly("a=1", "b=1");
    }
  }

  /// {@return the addresses from which this process talks to the member: the site's and the
  /// session's}
  private static Set<String> connections(EtcdSite site) throws IOException {
    String port = ":%04X".formatted(URI.create(site.urls().getFirst()).getPort());
    Set<String> sockets = new HashSet<>();
    try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : open) {
        try {
          sockets.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException closed) {
          // It was no connection that lasts.
        }
      }
    }
    Set<String> found = new HashSet<>();
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      for (String line :
          Files.exists(Path.of(table)) ? Files.readAllLines(Path.of(table)) : List.<String>of()) {
        String[] fields = line.strip().split(" +");
        if (fields[2].endsWith(port) && sockets.contains("socket:[" + fields[9] + "]")) {
          found.add(fields[1]);
        }
      }
    }
    return found;
  }
}
