package io.fireweed.undo.putback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.KeyMentions;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.kubernetes.revival.Manner;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Formats 1 and 2 of plans and undo files, also inside age, which every later release must read.
@Tag("undo")
class PlanFileGoldenTest {
  private static final PlanFile.Head HEAD =
      new PlanFile.Head(
          0xcdf818194e3a8c32L,
          656,
          Optional.of(new Landmarks(Bytes.EMPTY, new TreeMap<>(Map.of(Bytes.ofUtf8("b"), 600L)))),
          PlanFile.Order.BACKWARDS);
  private static final List<Wish> WISHES =
      List.of(
          new Wish(
              Bytes.ofUtf8("a"),
              Optional.of(new Wish.Content(Bytes.ofUtf8("1"), -7)),
              new Wish.Condition.Seen(0),
              31,
              Manner.ORPHANED,
              "belongs to b"),
          new Wish(
              Bytes.ofUtf8("b"),
              Optional.of(new Wish.Content(Bytes.EMPTY, 0)),
              new Wish.Condition.Seen(600),
              68,
              Manner.GATE,
              ""),
          Wish.plain(
              Bytes.ofUtf8("c"),
              Optional.empty(),
              new Wish.Condition.Written(
                  Wish.Condition.Written.digestOf(Bytes.EMPTY), "uid", Bytes.EMPTY)));
  private static final Wish OF_FORMAT_2 =
      Wish.plain(
          Bytes.ofUtf8("d"),
          Optional.of(new Wish.Content(Bytes.ofUtf8("new"), 0)),
          new Wish.Condition.Written(
              Wish.Condition.Written.digestOf(Bytes.ofUtf8("old")), "", Bytes.ofUtf8("old")));

  @TempDir Path folder;

  private static byte[] recorded() throws IOException {
    return recorded(1);
  }

  private static byte[] recorded(int format) throws IOException {
    return resource("put-back-" + format + ".plan");
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = PlanFileGoldenTest.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }

  private PlanFile open(byte[] bytes) throws IOException {
    return PlanFile.open(new LocalDisk(), Files.write(folder.resolve("plan"), bytes));
  }

  @Test
  void anUndoFileIsWrittenInFormat2() throws IOException {
    try (PlanWriter writer = new PlanWriter(folder.resolve("written"), HEAD)) {
      WISHES.forEach(writer::add);
      writer.add(OF_FORMAT_2);
      assertThat(writer.finish()).hasBinaryContent(recorded(2));
    }
    try (PlanFile plan = open(recorded(2))) {
      assertThat(plan.wishes(PlanFile.Order.FORWARDS)).containsAll(WISHES).endsWith(OF_FORMAT_2);
    }
  }

  @Test
  void aFileOfFormat1IsReadFromEitherEnd() throws IOException {
    try (PlanFile plan = open(recorded())) {
      assertThat(plan.head()).isEqualTo(HEAD);
      assertThat(plan.wishes(PlanFile.Order.FORWARDS)).containsExactlyElementsOf(WISHES);
      assertThat(plan.wishes(PlanFile.Order.BACKWARDS))
          .containsExactlyElementsOf(WISHES.reversed());
    }
  }

  @Test
  void aFileCutOrChangedAtAnyByteIsRefused() throws IOException {
    for (int at = 0; at < recorded().length; at++) {
      byte[] cut = Arrays.copyOf(recorded(), at);
      byte[] changed = recorded();
      changed[at] ^= 0x40;
      assertThatThrownBy(() -> open(cut)).isInstanceOf(CorruptException.class);
      assertThatThrownBy(() -> open(changed)).isInstanceOf(CorruptException.class);
    }
    byte[] later = recorded();
    later[PlanFile.TITLE.length()] = '3';
    assertThatThrownBy(() -> open(later)).isInstanceOf(UnsupportedException.class);
  }

  @Test
  void anEncryptedFileOpensAndIsRefusedIfCutOrChangedAtAnyByte() throws IOException {
    byte[] whole = resource("put-back-2.plan.age");
    Keys keys = Keys.NONE.withSecrets(Bytes.of(resource("throw-away.key")).toUtf8(), "key");
    SavedPlan saved = new SavedPlan(Files.write(folder.resolve("saved"), whole), keys);
    try (Scratch scratch = new Scratch(folder)) {
      try (PlanFile plan = saved.open(scratch)) {
        assertThat(plan.head()).isEqualTo(HEAD);
        assertThat(plan.wishes(PlanFile.Order.FORWARDS)).containsAll(WISHES).endsWith(OF_FORMAT_2);
      }
      for (int at = 0; at < whole.length; at++) {
        byte[] changed = whole.clone();
        changed[at] ^= 0x40;
        for (byte[] damaged : List.of(changed, Arrays.copyOf(whole, at))) {
          Files.write(saved.path(), damaged);
          assertThatThrownBy(() -> saved.open(scratch))
              .isInstanceOfAny(CorruptException.class, RefusedException.class)
              .hasMessageContaining(saved.path().toString());
        }
      }
    }
  }

  @Test
  void aRetiredKeyOpensAFileOnlyIfTheCallerHadNoOther() throws IOException {
    Keys.Pair old = Keys.newPair();
    Keys retired = Keys.NONE.withSecrets(old.identity(), "old key");
    Keys current = Keys.NONE.withSecrets(Keys.newPair().identity(), "new key");
    String mention = KeyMentions.retired(old.recipient()) + "\n" + Keys.newLinkKey();
    Path plain = Files.write(folder.resolve("plain"), recorded(2));
    Path first = folder.resolve("first");
    Path second = folder.resolve("second");

    new SavedPlan(first, current.withSecrets(mention, "kit").withSecrets(old.identity(), "key"))
        .writeFrom(plain);
    new SavedPlan(second, retired.withSecrets(mention, "kit")).writeFrom(plain);

    try (Scratch scratch = new Scratch(folder)) {
      new SavedPlan(first, current).open(scratch).close();
      new SavedPlan(second, retired).open(scratch).close();
      assertThatThrownBy(() -> new SavedPlan(first, retired).open(scratch))
          .isInstanceOf(RefusedException.class);
    }
  }

  /// age encrypts in chunks of 64 KiB.
  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1})
  void aPlanOfManyChunksComesBackWhole(int beyondChunkBytes) throws IOException {
    Keys keys = Keys.NONE.withSecrets(Keys.newPair().identity(), "key");
    int sizeBytes = 20 * 65_536 + beyondChunkBytes;
    int frameBytes = (int) Files.size(planWithValueOf(1 << 20)) - (1 << 20);
    Path plain = planWithValueOf(sizeBytes - frameBytes);
    assertThat(plain).hasSize(sizeBytes);
    SavedPlan saved = new SavedPlan(folder.resolve("saved"), keys);

    saved.writeFrom(plain);

    try (Scratch scratch = new Scratch(folder);
        PlanFile plan = saved.open(scratch)) {
      assertThat(plan.wishes(PlanFile.Order.FORWARDS)).hasSize(1);
    }
  }

  private Path planWithValueOf(int sizeBytes) throws IOException {
    try (PlanWriter writer = new PlanWriter(folder.resolve("plan-" + sizeBytes), HEAD)) {
      Wish.Content value = new Wish.Content(Bytes.of(new byte[sizeBytes]), 0);
      writer.add(Wish.plain(Bytes.ofUtf8("a"), Optional.of(value), new Wish.Condition.Seen(0)));
      return writer.finish();
    }
  }

  @ParameterizedTest
  @CsvSource({"RESCUED, 0a016b4003", "AFTER_SHUTDOWN, 0a016b4004"})
  void theMannersOfAnOngoingDeletionKeepTheirNumbers(Manner manner, String hex) {
    Wish wish = PlanRecords.wish(new ProtoReader(Bytes.fromHex(hex), "record"));
    assertThat(wish.manner()).isEqualTo(manner);
    assertThat(PlanRecords.encode(wish).toBytes().toHex()).isEqualTo(hex);
  }
}
