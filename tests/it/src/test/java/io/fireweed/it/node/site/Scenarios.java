package io.fireweed.it.node.site;

import io.fireweed.client.Endpoint;
import io.fireweed.client.PeerPort;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.cluster.Kind;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Gives each test three machines on which nothing runs yet. If its last command has ended with
/// exit code 0, the cluster must then have the [FinalKeys].
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(Scenarios.KeysAtTheEnd.class)
public abstract class Scenarios {
  public Site site;
  public Box m1;
  public Box m2;
  public Box m3;

  /// Runs before any `@AfterEach` stops an agent or a member.
  static final class KeysAtTheEnd implements AfterTestExecutionCallback {
    @Override
    public void afterTestExecution(ExtensionContext context) {
      if (context.getExecutionException().isEmpty()) {
        ((Scenarios) context.getRequiredTestInstance()).site.requireKeysAfterSuccess();
      }
    }
  }

  @BeforeEach
  public void prepare(@TempDir Path folder) throws IOException {
    on(
        new Site(
            folder,
            Kind.valueOf(System.getProperty("node.members", Kind.GO.name())),
            Site.Form.valueOf(System.getProperty("node.form", "LOOPBACK"))));
  }

  public void on(Site chosen) throws IOException {
    site = chosen;
    m1 = site.add("m1");
    m2 = site.add("m2");
    m3 = site.add("m3");
  }

  /// Goes on with new machines.
  public void anew() throws IOException {
    anew(site.kind);
  }

  /// Goes on with new machines, for a scenario that is about one release.
  public void anew(Kind kind) throws IOException {
    site.requireKeysAfterSuccess();
    site.close();
    new LocalDisk().deleteTree(site.folder);
    on(new Site(site.folder, kind, site.form));
  }

  /// Leaves `m1` running alone, with writes that the backups lack.
  public void loseAllButTheFirst() throws IOException {
    site.begin();
    site.write("newer");
    site.lose(m2, m3);
  }

  /// `m2` and `m3` acknowledge what `m1` misses; then `m1` is forced, and writes more than they
  /// did.
  public void forceALaggingMember(Consumer<Box> missed) {
    site.begin();
    m1.kill();
    missed.accept(m2);
    m2.noteCommitted();
    List.of(m2, m3).forEach(Box::header);
    site.all().forEach(Box::kill);
    m1.force();
    IntStream.range(0, 8).forEach(i -> m1.put("forced-" + i));
  }

  /// `m2` and `m3` join the cluster of `m1`, whose configuration does not learn of them.
  public void growFromOne() {
    for (Box box : List.of(m2, m3)) {
      box.listed = Optional.of(List.of(m1, box));
      box.node("join --peer-urls " + box.peerUrl).ends(0);
    }
  }

  /// On loopback it is frozen.
  public void cutOff(Box box) {
    if (site.form == Site.Form.LOOPBACK) {
      box.signal("STOP");
      return;
    }
    for (Box other : site.others(box)) {
      box.host().ignore(other.host());
      other.host().ignore(box.host());
    }
  }

  public void reconnect(Box box) {
    box.findPid().ifPresent(_ -> box.signal("CONT"));
    if (site.form == Site.Form.MACHINES) {
      site.all().forEach(one -> one.host().heal());
    }
  }

  /// {@return copies of the directories of `m2` and `m3`, which run on}
  public List<Path> copiesOfTheOthers() {
    List<Path> images = new ArrayList<>();
    for (Box box : List.of(m2, m3)) {
      box.kill();
      images.add(box.image("image"));
      box.start();
      box.header();
    }
    return images;
  }

  /// Stops all members, and starts `m2` and `m3` on those copies.
  public void startOldCopies(List<Path> images) {
    site.all().forEach(Box::kill);
    m2.putBack(images.getFirst());
    m3.putBack(images.getLast());
    List.of(m2, m3).forEach(Box::start);
    m2.header();
  }

  /// Wipes `m2`, which starts empty and makes a quorum with another; all others are down.
  public void startBesideAWipedSecond(Box other) {
    m2.wipe();
    m2.start();
    // It would end if a member told it that it has run before.
    PeerPort port = new PeerPort(Endpoint.parse(m2.peerUrl), TlsFiles.system());
    Eventually.within(Site.PATIENCE, site::lastWords, () -> port.findCluster().isPresent());
    other.start();
    other.header();
  }

  /// Stops `m1`, and writes a plan with all three.
  public void planForAll() throws IOException {
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --members " + site.initialCluster(m1)).ends(0);
  }

  /// Restores the backups into the directories of some machines, and starts them.
  public void restore(String repository, List<Box> boxes) {
    restorePoint(repository + "@latest", boxes);
  }

  public void restorePoint(String point, List<Box> boxes) {
    restoreDirectories(point, boxes);
    boxes.forEach(Box::start);
  }

  public void restoreDirectories(String point, List<Box> boxes) {
    Path out = site.folder.resolve("out-" + boxes.getFirst().name);
    String members =
        boxes.stream()
            .map(box -> box.name + "=" + site.url(box.peerUrl))
            .collect(Collectors.joining(","));
    Box first = boxes.getFirst();
    Call call =
        first.fireweed("restore %s --members %s --output-dir %s".formatted(point, members, out));
    // Some operators here go on although their own stopped member has later writes.
    call.ends(call.exitCode() != 0 && call.text().contains("missing: " + first.data) ? 3 : 0);
    for (Box box : boxes) {
      box.putBack(out.resolve(box.name));
    }
  }

  @AfterEach
  public void end() throws IOException {
    if (site != null) {
      site.close();
    }
  }

  /// Moves it to the machine `m2`, and leaves its old directory behind.
  public void moveTheOnlyMember() {
    m1.kill();
    m2.putBack(m1.image("copy"));
    m2.configuredName = "m1";
    site.etcdFlags = "--name m1";
    m2.start();
    m2.header();
  }
}
