package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever happens to an object, a point has the keys that the cluster had, or says what it lacks.
///
/// Machine `a` has bases at 4 and 13, witnesses at 4, 10, 13 and 16, and reaches 19.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class DamagedRepositoryIT {
  private static final Keys.Pair PAIR = Keys.newPair();
  private static final Map<String, BackedUp> SOUND = new TreeMap<>();
  private static final Map<String, BackedUp> FOREIGN = new TreeMap<>();
  private static final Map<String, byte[]> OLD_HEADS = new TreeMap<>();
  private static final Map<String, String> TIMES_OF_10 = new TreeMap<>();
  @TempDir static Path shared;
  private static RecordedCluster etcd;
  @TempDir Path folder;

  private enum Mishap {
    REMOVED,
    CUT,
    FLIPPED,
    SWAPPED,
    OLDER,
    RENAMED,
    FOREIGN_BYTES,
    FOREIGN_BESIDE
  }

  @BeforeAll
  static void save() throws IOException {
    for (String kind : List.of("plain", "encrypted", "plain-two", "encrypted-two")) {
      SOUND.put(kind, new BackedUp(shared.resolve(kind)));
      FOREIGN.put(kind, new BackedUp(shared.resolve("foreign-" + kind)));
      if (kind.startsWith("encrypted")) {
        SOUND.get(kind).encrypted(PAIR);
        FOREIGN.get(kind).encrypted(PAIR);
      }
    }
    try (RecordedCluster three =
        new RecordedCluster("3.4", ClusterPlan.of(3), shared.resolve("ours"))) {
      etcd = three;
      for (Due due :
          List.of(Due.BASE, Due.SEGMENT, Due.WITNESS, Due.BASE, Due.WITNESS, Due.SEGMENT)) {
        etcd.write(3);
        for (String kind : SOUND.keySet()) {
          BackedUp repo = SOUND.get(kind);
          repo.save(etcd, "a", due);
          if (kind.endsWith("two") && etcd.revision() % 2 == 0) {
            repo.save(etcd, "b", Due.WITNESS);
          }
          if (etcd.revision() == 10) {
            OLD_HEADS.put(kind, Files.readAllBytes(repo.root.resolve("prod/a/head")));
            TIMES_OF_10.put(kind, repo.time());
          }
        }
      }
    }
    try (RecordedCluster other =
        new RecordedCluster("3.4", ClusterPlan.of(1), shared.resolve("theirs"))) {
      for (int count : List.of(24, 3)) {
        other.write(count);
        for (BackedUp repo : FOREIGN.values()) {
          repo.save(other, "a");
        }
      }
    }
  }

  private BackedUp copy(String kind) throws IOException {
    return SOUND.get(kind).copy(Files.createTempDirectory(folder, kind));
  }

  /// The gate takes every eleventh mishap.
  @ParameterizedTest
  @CsvSource({"plain,0", "encrypted,3", "plain-two,6", "encrypted-two,9"})
  @GateCases(2)
  void noMishapGivesSuccessWithALoss(String kind, int first) throws IOException {
    SOUND.get(kind).verify().requireExit(0);
    int step = TestTier.step(11, 1);
    int caseCount = SOUND.get(kind).files("").size() * Mishap.values().length;
    List<String> failures = new ArrayList<>();
    for (int i = first % step; i < caseCount; i += step) {
      BackedUp repo = copy(kind);
      Path file = repo.files("").get(i / Mishap.values().length);
      Mishap mishap = Mishap.values()[i % Mishap.values().length];
      boolean shows = inflict(mishap, file, repo, kind, new SplittableRandom(i));
      try {
        for (var point :
            Map.of("latest", 19L, "proven", 16L, "rev:9", 9L, TIMES_OF_10.get(kind), 10L)
                .entrySet()) {
          FireweedRun ls = repo.ls(point.getKey());
          if (ls.exitCode() == 0) {
            etcd.requireShown(ls, point.getValue());
          } else if (ls.requireExit(
                  ls.err().matches("(?s)Error: .*(contradict each other|clocks disagree).*")
                      ? 4
                      : 3)
              .err()
              .contains("point: ")) {
            etcd.requireShown(ls, BackedUp.revision(ls));
            assertThat(ls.err()).contains("missing: ");
          }
        }
        if (shows) {
          repo.verify().requireExit(3);
        }
      } catch (AssertionError failure) {
        failures.add(mishap + " " + repo.root.relativize(file) + ": " + failure.getMessage());
      }
    }
    assertThat(failures).isEmpty();
  }

  /// {@return whether it must show} What a killed run or a copy leaves too, cannot.
  private static boolean inflict(
      Mishap mishap, Path file, BackedUp repo, String kind, SplittableRandom random)
      throws IOException {
    String name = file.getFileName().toString();
    String word = name.split("-")[0];
    boolean hasDigest = !word.equals(name);
    byte[] bytes = Files.readAllBytes(file);
    Path foreign = FOREIGN.get(kind).files(word).getLast();
    switch (mishap) {
      case REMOVED -> {
        Files.delete(file);
        return hasDigest && (!word.equals("witness") || name.contains("-000000000016-"));
      }
      case CUT -> Files.write(file, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
      case FLIPPED -> {
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        Files.write(file, bytes);
      }
      case SWAPPED -> {
        List<Path> others = repo.files(repo.files(word).size() > 1 ? word : "");
        Path other = others.get((others.indexOf(file) + 1) % others.size());
        Files.write(file, Files.readAllBytes(other));
        Files.write(other, bytes);
      }
      case OLDER -> {
        Path oldest = repo.files(word).getFirst();
        Files.write(file, word.equals("head") ? OLD_HEADS.get(kind) : Files.readAllBytes(oldest));
        return hasDigest && !oldest.equals(file);
      }
      case RENAMED -> {
        Files.move(
            file,
            file.resolveSibling(
                hasDigest ? name.replaceFirst("(-\\d{12}-\\d{10})\\d", "$13") : name + ".old"));
        return hasDigest;
      }
      case FOREIGN_BYTES -> {
        Files.write(file, Files.readAllBytes(foreign));
        return !word.equals("repository") || kind.startsWith("encrypted");
      }
      case FOREIGN_BESIDE -> {
        Files.copy(foreign, file.resolveSibling(foreign.getFileName() + (hasDigest ? "" : ".1")));
        return hasDigest;
      }
    }
    return true;
  }

  @Test
  void theNewestPointThatHoldsIsTaken() throws IOException {
    BackedUp repo = copy("encrypted-two");
    Files.write(repo.files("/a/.*base").getLast(), new byte[9]);
    etcd.requireShown(repo.ls("latest").requireExit(0), 19);
    Files.write(repo.files("/a/.*segment").getFirst(), new byte[9]);
    etcd.requireShown(repo.ls("latest").requireExit(3), 16);
    repo.run("get", "latest", "absent").requireExit(3);
    repo.ls("rev:18").requireExit(3);
    assertThat(
            repo.restore("latest", ClusterPlan.of(1), folder.resolve("new")).requireExit(3).out())
        .contains("not all that was asked for");
  }

  @Test
  void aBaseOfAnotherHistoryIsNeverRestored() throws IOException {
    BackedUp repo = copy("plain");
    inflict(
        Mishap.FOREIGN_BESIDE,
        repo.files("base").getLast(),
        repo,
        "plain",
        new SplittableRandom(0));
    etcd.requireShown(repo.ls("latest").requireExit(3), 19);
    assertThat(repo.run("verify", "", "--subset=99%").requireExit(3).out())
        .contains("history expected");
  }

  @Test
  void theNewestWitnessIsMissed() throws IOException {
    BackedUp repo = copy("plain");
    Files.delete(repo.files("witness").getLast());
    etcd.requireShown(repo.ls("proven").requireExit(3), 13);
    assertThat(repo.ls("latest").requireExit(0).err()).contains("confirmed up to revision 13");
    repo.verify().requireExit(3);
  }

  @ParameterizedTest
  @CsvSource({"seal .*\\n, ''", "seal \\w+, seal 00000000"})
  void oneBadSealIsDamageAndNotAWrongKey(String pattern, String replacement) throws IOException {
    BackedUp repo = copy("encrypted");
    Path head = repo.root.resolve("prod/a/head");
    Files.writeString(head, Files.readString(head).replaceFirst(pattern, replacement));
    assertThat(repo.ls("latest").requireExit(3).err())
        .contains("warning: ", "no head of machine a");
    repo.verify().requireExit(3);
  }

  @Test
  void changedRowsWithRightLinksFailTheirWitness() throws IOException {
    BackedUp repo = copy("plain");
    Files.delete(repo.files("segment").getLast());
    Files.delete(repo.root.resolve("prod/a/head"));
    Bytes link = changeRows(repo, Keys.NONE);
    repo.rewrite(
        repo.files("witness").getLast(), Keys.NONE, (label, _) -> label.with("link", link));
    etcd.requireShown(repo.ls("latest").requireExit(3), 13);
    etcd.requireShown(repo.ls("proven").requireExit(3), 13);
    assertThat(repo.ls("rev:14").requireExit(3).out()).isEmpty();
    assertThat(repo.verify().requireExit(3).out()).contains("HashKV at revision 16");
    assertThat(repo.run("get", "rev:16", "k2", "--skip-hash-check").requireExit(3).out())
        .contains("Ours-16");
  }

  @Test
  void changedRowsWithoutTheLinkKeyFailTheirSeal() throws IOException {
    for (Keys other : List.of(Keys.NONE, FOREIGN.get("encrypted").keys)) {
      BackedUp repo = copy("encrypted");
      changeRows(repo, other);
      etcd.requireShown(repo.ls("latest").requireExit(3), 16);
      repo.verify().requireExit(3);
    }
  }

  /// Changes the values in the last segment, and links it as the manual says. {@return the link}
  private static Bytes changeRows(BackedUp repo, Keys keys) throws IOException {
    List<Bytes> links = new ArrayList<>();
    repo.rewrite(
        repo.files("segment").getLast(),
        keys,
        (label, body) -> {
          ByteBuffer rows =
              ByteBuffer.wrap(body)
                  .put(
                      0,
                      new String(body, StandardCharsets.ISO_8859_1)
                          .replace("ours-", "Ours-")
                          .getBytes(StandardCharsets.ISO_8859_1));
          links.add(label.bytes("link-before"));
          for (int at = 4 + rows.getInt(0); at < body.length; ) {
            int length = 5 + body[at] + rows.getInt(at + 1 + body[at]);
            links.add(
                keys.digest(
                    "link",
                    links
                        .getLast()
                        .plus(
                            Sha256Trailer.of(
                                Bytes.of(Arrays.copyOfRange(body, at, at + length)).segment()))));
            at += length;
          }
          return label.with("link", links.getLast());
        });
    return links.getLast();
  }

  @Test
  void theMemberOfTheBaseProvesNothingWhateverTheNameSays() throws IOException {
    BackedUp repo = copy("plain");
    for (Path file : repo.files("base|witness")) {
      repo.rewrite(file, Keys.NONE, (label, _) -> label.with("member", 7));
    }
    assertThat(repo.ls("proven").requireExit(3).out()).isEmpty();
    assertThat(repo.ls("rev:16").requireExit(0).err()).contains("not confirmed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"repository", "prod/a/head"})
  void aHigherFormatIsRefused(String name) throws IOException {
    BackedUp repo = copy("plain");
    Path file = repo.root.resolve(name);
    String text =
        Files.readString(file).replace("fireweed 1", "fireweed 2").replaceFirst("sha256 .*\n", "");
    Files.writeString(
        file, text + "sha256 " + Sha256Trailer.of(Bytes.ofUtf8(text).segment()).toHex() + "\n");
    for (FireweedRun run :
        List.of(
            repo.ls("latest"),
            repo.verify(),
            repo.run("expire", "", "--keep-last=1", "--confirm"))) {
      assertThat(run.requireExit(3).err()).contains("upgrade fireweed");
    }
  }

  @Test
  void unknownFieldsAndFilesArePassedOver() throws IOException {
    BackedUp repo = copy("encrypted");
    for (String kind : List.of("base", "segment", "witness")) {
      Path file = repo.files(kind).getFirst();
      repo.rewrite(file, repo.keys, (label, _) -> label.with("later", "50%\nmore"));
      Files.writeString(Path.of(file + ".partial"), "half");
    }
    Files.writeString(repo.root.resolve("README"), "backups");
    etcd.requireShown(repo.ls("rev:6").requireExit(0), 6);
    repo.verify().requireExit(0);
  }

  @Test
  void wrongKeysAreRefusedAndNotCalledDamage() throws IOException {
    BackedUp repo = copy("encrypted");
    Files.writeString(repo.kit, PAIR.identity());
    assertThat(repo.ls("latest").requireExit(0).err()).contains("without the link key");
    assertThat(SOUND.get("plain").run("ls", "latest", "-i", repo.kit).requireExit(0).err())
        .contains("without the link key");
    for (String wrong :
        List.of(
            Keys.newPair().identity(),
            Files.readString(FOREIGN.get("encrypted").kit),
            PAIR.identity().substring(0, 40))) {
      Files.writeString(repo.kit, wrong);
      assertThat(repo.ls("latest").requireExit(4).err())
          .contains("recovery kit")
          .doesNotContain("AGE-SECRET-KEY-1");
      repo.verify().requireExit(4);
    }
    Files.delete(repo.kit);
    assertThat(repo.ls("latest").requireExit(4).err()).contains("--identity");
    assertThat(repo.run("points", "").requireExit(0).out()).contains("1 to 19", "1 to 16");
    SOUND.get("plain").run("ls", "latest", "-i", SOUND.get("encrypted").kit).requireExit(4);
  }
}
