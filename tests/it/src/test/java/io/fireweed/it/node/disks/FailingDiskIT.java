package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.fault.Code;
import io.fireweed.host.Progress;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A db that changes on its disk while the machine waits for others never starts, and nor does one
/// from a damaged base. A disk is written to only where that is needed.
@Tag("recovery")
@Tag("release")
class FailingDiskIT extends Scenarios {
  private static final String KEY = "about-to-be-damaged";
  private static final String USER = "user-in-danger";

  /// The eight bytes of this id read as a word, and so are found in a db as the other two are.
  private static final String LEASE = "alease42";

  private static final long LEASE_ID =
      ByteBuffer.wrap(LEASE.getBytes(StandardCharsets.US_ASCII)).getLong();

  @Test
  void aPointThatChangesBeforeAllHaveReportedLeavesTheOldDirectory() throws IOException {
    site.size = 2;
    site.begin();
    m1.put(KEY);
    m1.addUser(USER);
    m1.ask(client -> client.grantLease(LEASE_ID, Duration.ofHours(1)));
    site.write("later");
    site.backup();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.fireweed("recover --members " + site.initialCluster(m1)).ends(0);
    byte[] old = Files.readAllBytes(m1.db());
    Call first = m1.node("recover").says("for the reports of");
    try (Stream<Path> files = Files.walk(m1.data.getParent())) {
      damage(files.filter(file -> file.toString().contains("/revision-")).findAny().orElseThrow());
    }

    Call second = m2.node("recover");

    first.ends(3, "has changed since it was built");
    assertThat(m1.db()).hasBinaryContent(old);

    // The second machine has its new db in place by now, and waits for the first.
    second.says("to be built");
    byte[] intact = Files.readAllBytes(m2.db());
    damage(m2.db());
    site.clock.pass(site.now().plus(Duration.ofMinutes(2)));
    m1.node("recover").says("starting m1");

    second.ends(3, Code.DATA_DIR_DAMAGED, "was not started");
    m2.node("recover").ends(3, Code.DATA_DIR_DAMAGED, "was not started");
    for (String word : List.of(USER, LEASE)) {
      Files.write(m2.db(), intact);
      damage(m2.db(), word);
      m2.node("recover").ends(3, Code.DATA_DIR_DAMAGED, "was not started");
    }
    assertThat(m2.findPid()).isEmpty();

    Files.write(m2.db(), intact);
    m2.node("recover").ends(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFlippedBitInTheOnlyBaseLeavesTheOldDirectory(boolean isBeforeCompression)
      throws IOException {
    site.size = 1;
    m1.start();
    m1.put(KEY);
    site.backup();
    m1.kill();
    site.awaitStaleBackup();
    byte[] old = Files.readAllBytes(m1.db());
    Catalog catalog = site.catalog();
    Folder folder = catalog.folders().getFirst();
    ObjectName base = folder.head().orElseThrow().base();
    Path stored = site.store().resolve(folder.path() + base);
    if (isBeforeCompression) {
      try (OpenObject object = catalog.repository().open(folder.path(), base)) {
        byte[] snapshot = object.readAllBytes();
        snapshot[new String(snapshot, StandardCharsets.ISO_8859_1).lastIndexOf(KEY)] ^= 1;
        catalog
            .repository()
            .put(folder.path(), object.label(), new ByteArrayInputStream(snapshot), site.folder);
      }
      Files.delete(stored);
    } else {
      byte[] bytes = Files.readAllBytes(stored);
      bytes[bytes.length - 100] ^= 1;
      Files.write(stored, bytes);
    }

    m1.node("recover").ends(3, isBeforeCompression ? "sha256 of the snapshot" : base.text());

    assertThat(m1.db()).hasBinaryContent(old);
    assertThat(m1.findPid()).isEmpty();
  }

  /// The disk has inodes for a folder and its lock, but not for a db.
  @Test
  void aPointIsBuiltElsewhereIfTheDataDiskTakesNoDb() throws IOException {
    Path disk = Files.createDirectory(site.folder.resolve("failing"));
    Assumptions.assumeTrue(
        Site.succeeds("mount -t tmpfs -o nr_inodes=3 none '" + disk + "'"), "cannot mount");
    try (Scratch scratch = new Scratch(site.folder)) {
      site.size = 1;
      site.begin();
      long revision = site.write("later");
      site.backup();
      scratch.buildDbsAt(new Scratch.Destination(disk, 1, 0));
      PointRequest newest =
          new PointRequest(
              new Moment.Latest(),
              Optional.empty(),
              PointRequest.Shape.COMPACTED,
              PointRequest.Dissent.REFUSED);

      BuiltPoint point = new PointBuilder(site.catalog(), newest, scratch, Progress.NONE).build();

      assertThat(point.revision()).isEqualTo(revision);
      assertThat(disk).isEmptyDirectory();
    } finally {
      Site.run("umount", "-l", disk);
    }
  }

  @Test
  void aPreviewWritesNothingBesideTheMembers() throws IOException {
    site.size = 1;
    site.begin();
    Path members = Files.createDirectory(site.folder.resolve("members"));
    FileTime before = Files.getLastModifiedTime(members);

    m1.fireweed(
            "restore @latest --dry-run --members m1=%s --output-dir %s"
                .formatted(m1.peerUrl, members))
        .ends(0);

    assertThat(Files.getLastModifiedTime(members)).isEqualTo(before);
  }

  private static void damage(Path db) throws IOException {
    damage(db, KEY);
  }

  private static void damage(Path db, String word) throws IOException {
    String bytes = Files.readString(db, StandardCharsets.ISO_8859_1);
    assertThat(bytes.contains(word)).isTrue();
    Files.writeString(
        db, bytes.replace(word, word.toUpperCase(Locale.ROOT)), StandardCharsets.ISO_8859_1);
  }
}
