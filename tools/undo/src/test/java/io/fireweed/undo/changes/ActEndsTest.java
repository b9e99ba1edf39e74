package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Whether a gap or unsaved writes may belong to an [Act].
@Tag("undo")
class ActEndsTest {
  private static final String NAMESPACE = "/registry/namespaces/shop";
  private static final String WEB = "/registry/deployments/shop/web";
  private static final String POD = "/registry/pods/shop/web-1";

  @TempDir Path folder;
  private final PlayedCluster etcd = new PlayedCluster();
  private final PlayedApiServer api = new PlayedApiServer(etcd);
  private PlayedMachine machine;

  private void begin(PlayedMachine.Kind kind) throws IOException {
    List.of(NAMESPACE, WEB).forEach(key -> api.set("setup", key, "a", "b"));
    api.set("kube-controller-manager", POD, "a", "b", api.controlledBy(WEB));
    IntStream.range(0, 100).forEach(i -> etcd.put("/app/k" + i, "good"));
    machine = new PlayedMachine(folder.resolve("repo"), "a", kind, etcd.compact());
    etcd.pass(Duration.ofHours(1));
  }

  /// {@return the first revision}
  private long spoil(int from, int to) {
    long first = etcd.revision() + 1;
    IntStream.range(from, to)
        .forEach(i -> etcd.pass(Duration.ofMillis(20)).put("/app/k" + i, "bad"));
    return first;
  }

  private String lackOf(long name) throws IOException {
    return Listing.lackOf(
        folder.resolve("repo"),
        name,
        (saved, goesOn) -> {
          boolean _ =
              etcd.rows().tailMap(saved, false).values().stream()
                  .flatMap(List::stream)
                  .allMatch(goesOn);
          return true;
        });
  }

  private void makeHole() throws IOException {
    etcd.compact();
    machine.baseAfterHole();
  }

  @ParameterizedTest
  @EnumSource
  void aScriptMayGoOnAfterTheBackups(PlayedMachine.Kind kind) throws IOException {
    begin(kind);
    long name = spoil(0, 50);
    machine.save();
    etcd.put("/other/key", "v");
    etcd.put("/app/k7", "a conflict");
    assertThat(lackOf(name)).isEmpty();
    assertThat(Listing.lackOf(folder.resolve("repo"), name, (_, _) -> false)).isEqualTo("unsaved");

    spoil(50, 100);
    assertThat(lackOf(name)).isEqualTo("unsaved");
  }

  @ParameterizedTest
  @EnumSource
  void anOldChangeIsWholeWhateverFollows(PlayedMachine.Kind kind) throws IOException {
    begin(kind);
    long name = spoil(0, 50);
    machine.save();
    etcd.pass(Duration.ofSeconds(10)).put("/other/key", "v");
    machine.save();
    spoil(50, 100);
    assertThat(lackOf(name)).isEmpty();

    makeHole();
    assertThat(lackOf(name)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aScriptMayBeginInAHole(PlayedMachine.Kind kind) throws IOException {
    begin(kind);
    spoil(0, 50);
    makeHole();
    long name = spoil(50, 100);
    machine.save();
    etcd.pass(Duration.ofMinutes(1)).put("/other/key", "v");
    machine.save();
    long later = etcd.pass(Duration.ofMinutes(1)).put("/app/k1", "later");
    machine.save();

    assertThat(lackOf(name)).isEqualTo("gap");
    assertThat(lackOf(later)).isEmpty();
  }

  @Test
  void aScriptMayGoOnInAHoleThatBeginsAfterAnotherWrite() throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    long name = spoil(0, 50);
    etcd.put("/other/key", "v");
    machine.save();
    spoil(50, 100);
    makeHole();

    assertThat(lackOf(name)).isEqualTo("gap");
  }

  @Test
  void neitherOneLaterEditNorTheSameKeysAgainContinueAScript() throws IOException {
    begin(PlayedMachine.Kind.TIMER);
    long first = spoil(0, 50);
    machine.save();
    etcd.pass(Duration.ofSeconds(30));
    long second = etcd.revision() + 1;
    IntStream.range(0, 50).forEach(i -> etcd.put("/app/k" + i, "worse"));
    machine.save();
    long single = etcd.pass(Duration.ofSeconds(30)).put("/app/k70", "later");
    machine.save();

    assertThat(List.of(lackOf(first), lackOf(second), lackOf(single))).containsOnly("");
  }

  @Test
  void aSteadyWriterContinuesNoOtherChange() throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    IntStream.range(0, 20)
        .forEach(i -> etcd.pass(Duration.ofSeconds(2)).put("/app/jobs/" + i, "v"));
    long name = spoil(0, 1);
    machine.save();
    etcd.put("/app/jobs/20", "v");

    assertThat(lackOf(name)).isEmpty();
  }

  @Test
  void whatKubernetesDeletesInConsequenceIsNotWaitedFor() throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    api.delete(WEB);
    long name = etcd.revision();
    machine.save();
    api.delete(POD);

    assertThat(lackOf(name)).isEmpty();
  }

  @Test
  void aNamespaceIsRescuedWhateverIsMissingAfterItsDeletion() throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    api.mark(NAMESPACE);
    long name = etcd.revision();
    machine.save();
    List.of(WEB, POD, NAMESPACE).forEach(api::delete);
    assertThat(Listing.lackOf(folder.resolve("repo"), name, (_, _) -> false)).isEmpty();

    etcd.put("/other/key", "v");
    makeHole();
    assertThat(lackOf(name)).isEmpty();
  }
}
