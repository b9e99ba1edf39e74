package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.files.ParentFolders;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.retention.Keep;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Files beside the data: when they are saved, which belong to a point, and how they come back.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class FilesIT extends BackupScene {
  private Path etc;
  private Path key;
  private Path root;
  private RecordedCluster etcd;

  @BeforeEach
  void haveFiles() throws IOException {
    etc = Files.createDirectories(folder.toRealPath().resolve("etc/pki")).getParent();
    key = Files.writeString(etc.resolve("pki/sa.key"), "first secret");
    Files.setAttribute(key, "unix:mode", 0640);
    Files.createSymbolicLink(etc.resolve("pki/current"), Path.of("sa.key"));
    Files.createSymbolicLink(
        etc.resolve("outer"), Files.writeString(folder.resolve("elsewhere"), "followed"));
    root = folder.resolve("root");
    repo.encrypted(Keys.newPair());
    repo.files = new FileSelection(List.of(etc, key), List.of(), List.of(), FileSource.UNKNOWN);
    etcd = only("etcd").write(2);
  }

  private Path restored(Path path) {
    return Path.of(root + path.toString());
  }

  private String keyAt(String point, String... more) throws IOException {
    new LocalDisk().deleteTree(root);
    repo.run(
            "files restore",
            point,
            Stream.concat(Stream.of("--root=" + root), Stream.of(more)).toArray())
        .requireExit(0);
    return Files.readString(restored(key));
  }

  @Test
  void theyAreSavedWithEachBaseAndChangeAndComeBackAsTheyWere() throws IOException {
    repo.save(etcd, "a");
    repo.save(etcd.write(2), "a");
    assertThat(repo.files("files-")).hasSize(1);
    String before = repo.time();
    Files.writeString(key, "second secret");
    repo.save(etcd.write(2), "a");
    repo.save(etcd.write(2), "a", Due.BASE);
    assertThat(repo.files("files-")).hasSize(3).allMatch(file -> file.toString().endsWith(".age"));

    assertThat(keyAt("rev:5")).isEqualTo("first secret");
    assertThat(keyAt(before)).isEqualTo("first secret");
    assertThat(repo.run("files ls", "rev:6").requireExit(0).err())
        .contains("changed at about that point", "revision 7");
    assertThat(keyAt("latest")).isEqualTo("second secret");
    assertThat(Files.getAttribute(restored(key), "unix:mode")).isEqualTo(0100640);
    assertThat(Files.getOwner(restored(key))).isEqualTo(Files.getOwner(key));
    assertThat(Files.readSymbolicLink(restored(etc.resolve("pki/current")))).hasToString("sa.key");
    assertThat(Files.isSymbolicLink(restored(etc.resolve("outer")))).isFalse();
    assertThat(restored(etc.resolve("outer"))).hasContent("followed");
    assertThat(repo.run("files ls", "latest", key, "-w", "json").requireExit(0).out())
        .contains("\"mode\":\"0640\"", "\"size\":13")
        .doesNotContain("secret", "outer");
    assertThat(FireweedRun.of("files", "ls", repo.root + "@latest").requireExit(4).err())
        .contains("--identity");
  }

  @Test
  void aKeyComesBackInFoldersThatAreAsClosedAsItsOwnWere() throws IOException {
    Path pki = key.getParent();
    Files.setAttribute(key, "unix:mode", 0644);
    Files.setAttribute(pki, "unix:mode", 0710);
    Files.setAttribute(etc, "unix:mode", 0751);
    if (FileOwner.isRoots(pki)) {
      Files.setAttribute(pki, "unix:uid", 4321);
      Files.setAttribute(pki, "unix:gid", 4322);
    }
    // A folder is either saved with all below it, or is only the parent of a saved file.
    for (Path listed : List.of(etc, key)) {
      repo.files = new FileSelection(List.of(listed), List.of(), List.of(), FileSource.UNKNOWN);
      repo.save(etcd.write(1), "a");
      assertThat(keyAt("latest", key.toString())).isEqualTo("first secret");
      assertThat(rights(restored(pki))).isEqualTo(rights(pki));
      assertThat(rights(restored(etc))).isEqualTo(rights(etc));
    }

    Files.setAttribute(pki, "unix:mode", 0700);
    repo.save(etcd.write(1), "a");
    Files.delete(restored(key));
    assertThat(repo.run("files restore", "latest", "--root=" + root).requireExit(0).err())
        .contains(restored(pki) + " was open to more users");
    assertThat(rights(restored(pki))).isEqualTo(rights(pki));
  }

  @Test
  void aFileBehindALinkKeepsTheProtectionOfItsRealFolder() throws IOException {
    Path closed = Files.createDirectory(folder.resolve("closed"));
    Files.setAttribute(closed, "unix:mode", 0700);
    Path real = Files.writeString(closed.resolve("key"), "behind");
    Files.setAttribute(real, "unix:mode", 0644);
    Path link = Files.createSymbolicLink(etc.resolve("linked"), real);
    repo.save(etcd, "a");

    assertThat(keyAt("latest")).isEqualTo("first secret");
    assertThat(Files.getAttribute(restored(link), "unix:mode")).isEqualTo(0100600);
    assertThat(rights(restored(etc.resolve("outer")))).isEqualTo(rights(etc.resolve("outer")));
  }

  private static Map<String, Object> rights(Path path) throws IOException {
    return Files.readAttributes(path, "unix:mode,uid,gid");
  }

  @Test
  void nothingIsWrittenOverAnotherFileOrOutsideTheRoot() throws IOException {
    repo.save(etcd, "a");
    Files.writeString(Files.createDirectories(restored(key).getParent()).resolve("sa.key"), "mine");

    assertThat(repo.run("files restore", "latest", "--root=" + root).requireExit(4).err())
        .contains("sa.key", "--overwrite");
    assertThat(restored(etc.resolve("outer"))).doesNotExist();
    repo.run("files restore", "latest", "--root=" + root, "--overwrite").requireExit(0);
    assertThat(restored(key)).hasContent("first secret");
    assertThat(restored(key).resolveSibling(".sa.key.before-1")).hasContent("mine");
    assertThat(repo.run("files restore", "latest", "--root=" + root).requireExit(0).out())
        .startsWith("0 written and 3 already there");

    new LocalDisk().deleteTree(restored(key).getParent());
    Path outside = Files.createDirectory(folder.resolve("outside"));
    Files.createSymbolicLink(restored(key).getParent(), outside);
    assertThat(
            repo.run("files restore", "latest", "--root=" + root, "--overwrite")
                .requireExit(4)
                .err())
        .contains("leads to");
    assertThat(outside).isEmptyDirectory();
  }

  @Test
  void aLossIsAnAlarmAndIsNotSavedOverWhatWasThere() throws IOException {
    repo.keep = Optional.of(new Keep(1, 0, 0, 0, 0, 0));
    repo.save(etcd, "a");
    Files.delete(key);
    for (int day = 0; day < 3; day++) {
      repo.now = repo.now.plus(Duration.ofDays(day == 0 ? 0 : 2));
      repo.save(etcd.write(2), "a", Due.BASE);
    }

    assertThat(repo.files("base-")).hasSize(2);
    assertThat(repo.run("points", "").out())
        .contains(Code.FILES_NOT_SAVED.tag(), key + ": no such file");
    assertThat(keyAt("latest")).isEqualTo("first secret");
    Files.writeString(key, "back");
    repo.save(etcd, "a");
    assertThat(repo.run("points", "").out())
        .doesNotContain(Code.FILES_NOT_SAVED.tag(), "not backed up");
  }

  @Test
  void aKeyThatGoesAloneOrIsEmptiedIsALossUntilTheOperatorSaves() throws IOException {
    Path authority = Files.writeString(etc.resolve("pki/ca.key"), "authority");
    Files.writeString(etc.resolve("pki/ca.crt"), "certificate");
    Path retired = Files.writeString(etc.resolve("pki/retired.key"), "retired");
    repo.save(etcd, "a");
    Files.delete(authority);
    Files.delete(retired);
    Files.writeString(key, "");
    repo.save(etcd.write(1), "a");
    repo.save(etcd.write(1), "a");
    assertThat(repo.run("points", "").out())
        .contains(authority + ": gone without its certificate", key + ": empty now")
        .doesNotContain("retired");
    assertThat(keyAt("latest")).isEqualTo("first secret");
    assertThat(restored(authority)).hasContent("authority");
    assertThat(restored(retired)).doesNotExist();

    repo.save(etcd.write(1), "a", Due.BASE);
    assertThat(repo.run("points", "").out())
        .doesNotContain(Code.FILES_NOT_SAVED.tag(), "not backed up");
    assertThat(keyAt("latest")).isEmpty();
  }

  @Test
  void aNamedDirectoryThatHasNothingLeftIsALoss() throws IOException {
    repo.files =
        new FileSelection(List.of(key.getParent()), List.of(), List.of(), FileSource.UNKNOWN);
    repo.save(etcd, "a");
    Files.delete(key);
    Files.delete(etc.resolve("pki/current"));
    repo.save(etcd.write(1), "a");
    assertThat(repo.run("points", "").out()).contains(key.getParent() + ": empty now");
    assertThat(keyAt("latest")).isEqualTo("first secret");
  }

  @Test
  @Tag("release")
  void whatWasNeverSavedSinceARestoreComesFromBeforeIt() throws IOException {
    repo.save(etcd, "a");
    RecordedCluster next = restored("latest", "next");
    Files.delete(key);
    repo.save(next.write(1), "a");
    assertThat(keyAt("latest")).isEqualTo("first secret");
  }

  @Test
  void theyStayAsLongAsAPointOfAnyMachine() throws IOException {
    for (String secret : List.of("one", "two", "three", "four", "five", "six", "seven")) {
      Files.writeString(key, secret);
      repo.save(etcd.write(2), "a");
      repo.save(etcd.compact(etcd.revision()), "a", Due.BASE);
      if (secret.equals("four")) {
        repo.save(etcd, "b");
      }
      repo.save(etcd.write(1), "a");
    }
    repo.run("expire", "", "--keep-last=1", "--now", "--confirm").requireExit(0);

    assertThat(repo.files("/a/.*/base-\\d+-0*14-")).isEmpty();
    assertThat(repo.files("/a/.*/files-")).hasSizeLessThan(7);
    assertThat(keyAt("rev:14", "--machine=a")).isEqualTo("four");
    assertThat(keyAt("latest", "--machine=a")).isEqualTo("seven");
    assertThat(repo.run("files restore", "latest", "--root=" + root).requireExit(2).err())
        .contains("--machine is required");
  }

  @Test
  @Tag("release")
  void aMachineThatMissedARestoreHasThoseFromBefore() throws IOException {
    repo.save(etcd, "a");
    repo.save(etcd, "b");
    RecordedCluster next = restored("latest", "next");
    Files.writeString(key, "second secret");
    repo.save(next.write(1), "a");

    assertThat(keyAt("latest", "--machine=a")).isEqualTo("second secret");
    assertThat(keyAt("latest", "--machine=b")).isEqualTo("first secret");
  }

  @Test
  void damageIsFoundAndAnEqualSetStandsIn() throws IOException {
    repo.save(etcd, "a");
    repo.save(etcd.write(1), "a", Due.BASE);
    for (Path file : repo.files("files-").reversed()) {
      assertThat(keyAt("latest")).isEqualTo("first secret");
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - 20] ^= 1;
      Files.write(file, bytes);
      FireweedRun verify = repo.verify().requireExit(3);
      assertThat(verify.out() + verify.err()).contains(file.getFileName().toString());
    }
    repo.run("files ls", "latest").requireExit(3);
  }

  @Test
  void aRepositoryInTheClearGetsNone() throws IOException {
    BackedUp plain = new BackedUp(folder.resolve("plain"));
    plain.files = repo.files;
    plain.save(etcd, "a");

    assertThat(plain.files("files-")).isEmpty();
    assertThat(plain.run("points", "", "--max-age=2h").requireExit(3).out())
        .contains("not encrypted");
    plain.run("files ls", "latest").requireExit(5);
  }

  @Test
  @EnabledIfSystemProperty(named = "record", matches = ".+")
  void thisReleaseIsRecorded() throws IOException {
    repo = new BackedUp(folder.resolve("encrypted")).encrypted(Keys.newPair());
    repo.save(etcd, "a");
    Path history = repo.files("base-").getFirst().getParent();
    SavedFile.Owner owner = new SavedFile.Owner(0, "root");
    Function<String, SavedFile> file =
        path ->
            new SavedFile(
                Path.of(path), SavedFile.Type.FILE, 0600, owner, owner, Bytes.ofUtf8("of " + path));
    FileSet set =
        new FileSet(
            List.of(
                new SavedFile(
                    Path.of("/etc/kubernetes/current"),
                    SavedFile.Type.LINK,
                    0777,
                    owner,
                    owner,
                    Bytes.ofUtf8("pki/sa.key")),
                file.apply("/etc/kubernetes/manifests/etcd.yaml"),
                new SavedFile(
                    Path.of("/etc/kubernetes/pki"),
                    SavedFile.Type.DIRECTORY,
                    0750,
                    owner,
                    owner,
                    Bytes.EMPTY),
                file.apply("/etc/kubernetes/pki/sa.key")),
            new ParentFolders(
                List.of(
                    new SavedFile(
                        Path.of("/etc"), SavedFile.Type.DIRECTORY, 0755, owner, owner, Bytes.EMPTY),
                    new SavedFile(
                        Path.of("/etc/kubernetes"),
                        SavedFile.Type.DIRECTORY,
                        0711,
                        owner,
                        owner,
                        Bytes.EMPTY),
                    new SavedFile(
                        Path.of("/etc/kubernetes/manifests"),
                        SavedFile.Type.DIRECTORY,
                        0770,
                        owner,
                        owner,
                        Bytes.EMPTY))),
            List.of(),
            new FileSource(
                Optional.of("m1"),
                List.of("https://10.0.0.1:2380"),
                Optional.of(Path.of("/etc/fireweed/fireweed.yaml")),
                Optional.of(Path.of("/etc/kubernetes")),
                Optional.of(
                    new FileSource.Manifests(
                        Path.of("/etc/kubernetes/manifests"),
                        Path.of("/etc/kubernetes/manifests-stopped")))));
    try (ObjectStore store = Stores.open(repo.root.toString(), Map.of())) {
      StoredSet.put(
          new Repository(store, repo.keys),
          repo.root.relativize(history) + "/",
          Label.of(ObjectKind.FILES, 0, 3, 1, repo.now),
          set,
          folder);
    }
    RecordedFiles.pack(folder, Path.of(System.getProperty("record")));
  }
}
