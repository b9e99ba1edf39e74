package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class PodProcessTest {
  /// A quota of 0 is unknown.
  @ParameterizedTest
  @CsvSource({
    "--quota-backend-bytes=5000, TZ, 5000",
    "--name=m1, TZ, 2147483648",
    "--name=m1, ETCD_QUOTA_BACKEND_BYTES, 0",
    "--config-file=/etcd.yaml, TZ, 0"
  })
  void theQuotaIsKnownOnlyFromTheCommandLine(
      String flag, String variable, long bytes, @TempDir Path root) throws IOException {
    KubeadmFolder folder = new KubeadmFolder(root);
    Files.writeString(
        Files.createDirectories(folder.stopped()).resolve("etcd.yaml"),
        "spec: {containers: [{command: [etcd, '--listen-client-urls=http://h:2379', %s], env: [{name: %s, value: '1'}]}]}"
            .formatted(flag, variable));
    MemberProcess pod =
        new PodProcess(
            folder,
            new DiskDirectories(new LocalDisk(), MemberDir.of(root)),
            new Waiter(Duration.ofMinutes(1), _ -> {}));

    assertThat(pod.findQuotaBytes().orElse(0L)).isEqualTo(bytes);
  }
}
