package io.fireweed.testkit.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.server.config.BadSettingException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// What an embedded member promises to the tests that use it.
@Tag("server")
@Tag("gate")
@Isolated
class EmbeddedEtcdTest {

  @RegisterExtension static final EmbeddedEtcd SHARED = EmbeddedEtcd.builder().build();
  @RegisterExtension final EmbeddedEtcd own = EmbeddedEtcd.builder().name("own").build();

  @TempDir Path temporary;

  @Test
  void aMemberOfTheClassAndOneOfTheTestRunBesideEachOther() {
    try (Keys shared = Keys.of(SHARED);
        Keys mine = Keys.of(own)) {
      shared.put("k", "shared");
      mine.put("k", "mine");

      assertThat(shared.find("k")).hasValue("shared");
      assertThat(mine.find("k")).hasValue("mine");
    }
    assertThat(SHARED.endpoints()).containsExactly(URI.create(SHARED.clientUrl()));
  }

  @Test
  void aRestartKeepsPortAndData() {
    String url = own.clientUrl();
    try (Keys keys = Keys.of(own)) {
      keys.put("k", "v");
    }
    own.restart();
    own.restart();

    assertThat(own.clientUrl()).isEqualTo(url);
    try (Keys keys = Keys.of(own)) {
      assertThat(keys.find("k")).hasValue("v");
    }
  }

  @Test
  void aCrashKeepsWhatWasAcknowledged() {
    for (int life = 0; life < 3; life++) {
      try (Keys keys = Keys.of(own)) {
        for (int i = 0; i < 200; i++) {
          keys.put("k" + i, life + "." + i);
        }
      }
      own.crash();
      assertThat(own.isRunning()).isFalse();
      own.restart();
      try (Keys keys = Keys.of(own)) {
        assertThat(keys.find("k199")).hasValue(life + ".199");
      }
    }
  }

  @Test
  void aCrashWritesNothingAnyMore() throws IOException {
    Path data = temporary.resolve("kept");
    EmbeddedEtcd etcd = EmbeddedEtcd.builder().dataDirectory(data).start();
    try (Keys keys = Keys.of(etcd)) {
      keys.put("k", "v");
    }
    etcd.crash();
    Path db = data.resolve("member/snap/db");
    byte[] left = Files.readAllBytes(db);
    etcd.close();

    assertThat(Files.readAllBytes(db)).isEqualTo(left);
  }

  @Test
  void aSnapshotSeedsKeysAtTheirRevisions() throws IOException {
    Path snapshot = Files.write(temporary.resolve("s.db"), Fixtures.bytes("v34-snapshot.db"));
    try (EmbeddedEtcd one = EmbeddedEtcd.builder().seededFrom(snapshot).start();
        EmbeddedEtcd two = EmbeddedEtcd.builder().seededFrom(snapshot).durable().start();
        Keys first = Keys.of(one);
        Keys second = Keys.of(two)) {
      assertThat(first.client().status(first.endpoint()).getHeader().getRevision())
          .isGreaterThan(1);
      assertThat(first.hash()).isEqualTo(second.hash());
      int before = first.hash();
      one.restart();
      try (Keys again = Keys.of(one)) {
        assertThat(again.hash()).isEqualTo(before);
      }
    }
  }

  @Test
  void aDamagedSnapshotSeedsNothingAndLeavesNothing() throws IOException {
    byte[] bytes = Fixtures.bytes("v34-snapshot.db");
    bytes[bytes.length - 1] ^= 1;
    Path snapshot = Files.write(temporary.resolve("s.db"), bytes);
    Path data = temporary.resolve("seeded");
    EmbeddedEtcdBuilder seeded = EmbeddedEtcd.builder().seededFrom(snapshot).dataDirectory(data);

    assertThatThrownBy(seeded::start)
        .isInstanceOf(CorruptException.class)
        .hasMessageContaining("sha256");
    assertThat(data).doesNotExist();
  }

  @Test
  void aDirectoryThatHoldsAMemberIsNotSeeded() throws IOException {
    Path snapshot = Files.write(temporary.resolve("s.db"), Fixtures.bytes("v34-snapshot.db"));
    Path data = temporary.resolve("taken");
    EmbeddedEtcd.builder().dataDirectory(data).start().close();
    EmbeddedEtcdBuilder seeded = EmbeddedEtcd.builder().seededFrom(snapshot).dataDirectory(data);

    assertThatThrownBy(seeded::start).isInstanceOf(RefusedException.class);
    assertThat(data.resolve("member")).exists();
  }

  @Test
  void flagsReachTheMemberAndThoseOfTheBuilderAreRefused() {
    try (EmbeddedEtcd etcd = EmbeddedEtcd.builder().flags("--max-request-bytes=4096").start();
        Keys keys = Keys.of(etcd)) {
      assertThatThrownBy(() -> keys.put("k", "v".repeat(8192))).hasMessageContaining("too large");
    }
    assertThatThrownBy(() -> EmbeddedEtcd.builder().flags("--data-dir=x"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> EmbeddedEtcd.builder().flags("--no-such-flag").start())
        .isInstanceOf(BadSettingException.class);
  }

  @Test
  void manyRunAtOnceAndCloseLeavesNothing() throws Exception {
    Set<String> threads = threads();
    List<EmbeddedEtcd> members = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      members.add(EmbeddedEtcd.start());
    }
    List<Path> directories = members.stream().map(EmbeddedEtcd::dataDirectory).toList();
    List<URI> urls = members.stream().flatMap(etcd -> etcd.endpoints().stream()).toList();
    assertThat(urls).doesNotHaveDuplicates();
    for (EmbeddedEtcd etcd : members) {
      etcd.close();
      etcd.close();
    }

    assertThat(directories).allSatisfy(data -> assertThat(data.getParent()).doesNotExist());
    for (URI url : urls) {
      assertThatThrownBy(() -> new Socket(url.getHost(), url.getPort()).close())
          .isInstanceOf(ConnectException.class);
    }
    for (int i = 0; i < 100 && !threads.containsAll(threads()); i++) {
      Thread.sleep(50);
    }
    assertThat(threads()).isSubsetOf(threads);
  }

  /// Without what libraries keep for the whole JVM.
  private static Set<String> threads() {
    try (Stream<Thread> all = Thread.getAllStackTraces().keySet().stream()) {
      return all.map(thread -> thread.threadId() + " " + thread.getName())
          .filter(name -> !name.matches(".*(globalEventExecutor|Cleaner|process reaper|grpc-).*"))
          .collect(Collectors.toSet());
    }
  }
}
