package io.fireweed.recovery.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.recovery.control.StartPermit;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.PodNote;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.node.MemberSwitch;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The settings of a pod, and the files that it keeps on its volume.
@Tag("recovery")
class PodVolumeGoldenTest {
  private static final Disk DISK = new LocalDisk();
  private static final String PODS = "pods: ['etcd-0=https://etcd-0.etcd:2380']";

  @TempDir Path volume;

  @Test
  void aPermitHasItsRecordedBytesAndFitsOneMember() throws IOException {
    StartPermit permit = new StartPermit(DISK, MemberDir.of(volume));
    Path file = volume.resolve(".fireweed-permit");
    permit.grantFounding(machine().member().pods().getFirst(), "5c0ffee15c0ffee1");
    assertThat(file).hasBinaryContent(recorded("founding-permit"));
    permit.grant(new WalMetadata(1, 300));
    assertThat(file).hasBinaryContent(recorded("permit"));
    assertThat(permit.isFor(new WalMetadata(1, 300))).isTrue();
    assertThat(permit.isFor(new WalMetadata(2, 300))).isFalse();
    assertThat(permit.isFor(new WalMetadata(1, 301))).isFalse();
    permit.revoke();
    assertThat(file).doesNotExist();
  }

  @Test
  void aHoldHasItsRecordedBytesAndCountsAtEveryLength() throws IOException {
    Machine machine = machine();
    WorkFiles files = new WorkFiles.OnDisk(DISK, machine);
    new MemberSwitch(machine, new Waiter(Duration.ZERO, _ -> {})).stop();
    byte[] whole = recorded("hold");
    assertThat(PodNote.HOLD.path(machine)).hasBinaryContent(whole);
    for (int length = 0; length <= whole.length; length++) {
      Files.write(PodNote.HOLD.path(machine), Arrays.copyOf(whole, length));
      assertThat(PodNote.HOLD.find(files).map(Finding::code)).contains(Code.MEMBER_STOPPED);
    }
  }

  @Test
  void aVolumeKeepsItsIdAndABlankOneGetsAnother() throws IOException {
    Path file = Files.write(volume.resolve("machine-id"), recorded("machine-id"));
    assertThat(ThisMachine.findConfiguredId(settings(PODS))).contains("etcd-0-1a2b3c4d");
    Files.delete(file);
    String drawn = ThisMachine.findConfiguredId(settings(PODS)).orElseThrow();
    assertThat(drawn).matches("etcd-0-[0-9a-f]{8}");
    assertThat(file).hasContent(drawn);
    assertThat(ThisMachine.findConfiguredId(settings("start: a"))).isEmpty();
  }

  /// A probe or `kubectl exec` can run a command in the moment in which the container starts.
  @Test
  void commandsThatStartTogetherOnABlankVolumeGetOneId() throws Exception {
    Settings settings = settings(PODS);
    Path file = volume.resolve("machine-id");
    CyclicBarrier start = new CyclicBarrier(4);
    Callable<String> command =
        () -> {
          start.await();
          return ThisMachine.findConfiguredId(settings).orElseThrow();
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(start.getParties())) {
      for (int round = 0; round < 20; round++) {
        for (Future<String> id :
            threads.invokeAll(Collections.nCopies(start.getParties(), command))) {
          assertThat(file).hasContent(id.get());
        }
        Files.delete(file);
      }
    }
    assertThat(DISK.list(volume)).containsExactly(volume.resolve("fireweed.yaml"));
  }

  @Test
  void everyChangeOfARaisedAlarmIsLogged() throws IOException {
    AtomicLong nanos = new AtomicLong();
    List<String> log = new ArrayList<>();
    PodReporter reporter = new PodReporter(machine(), nanos::get, line -> log.add(line.text()));
    Finding first = new Finding(Code.RECOVERY_NEEDED, "no quorum", "--lost etcd-1");
    reporter.waiting(first);
    nanos.set(Duration.ofMinutes(1).toNanos());
    assertThat(reporter.alarms()).containsExactly(first);

    reporter.waiting(first.withHint("--lost etcd-1,etcd-2"));

    assertThat(log.getLast()).endsWith("--lost etcd-1,etcd-2");

    Finding other = new Finding(Code.STORAGE_UNREACHABLE, "no bucket", "check it");
    reporter.waiting(other);
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    reporter.waiting(other);
    assertThat(log.getLast()).endsWith("check it");
  }

  @Test
  void theLoopAndAnEarlierCommandGiveWayToAnOperator() throws Exception {
    CommandTurn turn = new CommandTurn(machine());
    Waiter earlier = turn.waiter(Duration.ofMinutes(5), _ -> {});
    FutureTask<Closeable> later = new FutureTask<>(turn::takeForOperator);
    try (Closeable _ = turn.takeForOperator()) {
      assertThat(turn.tryForLoop()).isEmpty();
      assertThat(turn.isWantedByOperator()).isFalse();
      Thread.startVirtualThread(later);
      assertThatThrownBy(
              () -> {
                while (!later.isDone()) {
                  earlier.pause("for a flag");
                }
              })
          .isInstanceOf(GivingWay.class);
    }
    later.get().close();
    turn.tryForLoop().orElseThrow().close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pods: [etcd-0]                                     | a pod and its peer URL
          pods: ["etcd-0=a:1"]                               | is not a peer URL
          pods: ["etcd-1=http://a:1"]                        | the list lacks this pod, etcd-0
          pods: ["etcd-0=http://a:1", "etcd-1=http://a:1"]   | its own name and peer URL
          pods: ["etcd-0=http://a:1"], start: run            | either pods or start
          pods: ["etcd-0=http://a:1"], wal-dir: wal          | either pods or wal-dir
          """)
  void aWrongListOfPodsIsRefusedWithItsLine(String member, String reason) {
    assertThatThrownBy(() -> settings(member)).hasMessageContainingAll("line 4: member.", reason);
  }

  private Machine machine() throws IOException {
    Settings settings = settings(PODS);
    return new Machine(
        "id", settings.clusters().getFirst(), settings.member().orElseThrow(), volume, Map.of());
  }

  private Settings settings(String member) throws IOException {
    String text =
        """
        repository: backups
        cluster: {name: prod, endpoints: ['https://etcd-0.etcd:2379']}
        backup: {work-dir: .}
        member: {name: etcd-0, data-dir: data, %s}
        """
            .formatted(member);
    return SettingsFile.read(
        Files.writeString(volume.resolve("fireweed.yaml"), text), Map.of(), _ -> Optional.empty());
  }

  private static byte[] recorded(String name) throws IOException {
    try (InputStream in = PodVolumeGoldenTest.class.getResourceAsStream("/pod-1/" + name)) {
      return in.readAllBytes();
    }
  }
}
