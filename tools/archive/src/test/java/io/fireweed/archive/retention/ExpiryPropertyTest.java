package io.fireweed.archive.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ChainIndex;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Witness;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.ObjectStore.Entry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Retention goes by names and digests, so the objects here are a few bytes each.
@Tag("backup")
class ExpiryPropertyTest {
  private static final String HISTORY = "0123456789abcdef";
  private static final String PATH = "prod/a/" + HISTORY + "/";
  private static final Duration DAY = Duration.ofDays(1);
  private static final Keep ONE = new Keep(1, 0, 0, 0, 0, 0);

  @Test
  void whatMustStayStaysAndTheRestGoes() {
    SeededRandom.check(
        TestTier.rounds(5, 200),
        random -> {
          Shelf shelf = new Shelf();
          int last = random.nextInt(3);
          int daily = random.nextInt(last == 0 ? 1 : 0, 4);
          Keep keep = new Keep(last, 0, daily, 0, 0, 0);
          Set<ObjectName> planned = new HashSet<>();
          Map<ObjectName, Instant> lastWanted = new HashMap<>();
          Set<ObjectName> wanted = new HashSet<>();
          for (int step = 0; step < 16; step++) {
            shelf.now = shelf.now.plus(Duration.ofHours(random.nextInt(1, 20)));
            List<ObjectName> chain = shelf.chain(random.ints(random.nextInt(4), 0, 3).toArray());
            if (random.nextInt(8) == 0) {
              planned.addAll(chain);
              shelf.put(
                  "plans/plan-" + step + "-1.txt",
                  Label.of("plan").with("object", chain.getLast().text()).encode(Keys.NONE));
            }
            // A restore may have begun just before this call lets go of its objects.
            wanted.forEach(name -> lastWanted.put(name, shelf.now));
            wanted = new HashSet<>(planned);
            Set<Instant> days = new HashSet<>();
            for (int age = 0; age <= step; age++) {
              List<ObjectName> one = shelf.chains.get(step - age);
              if ((days.add(one.getFirst().timeOrEpoch().truncatedTo(ChronoUnit.DAYS))
                      && days.size() <= daily)
                  || age < last) {
                wanted.addAll(one);
              }
            }
            shelf.deletesLeft = random.nextBoolean() ? random.nextInt(4) : Integer.MAX_VALUE;
            Throwable failure = catchThrowable(() -> shelf.expire(keep));
            if (shelf.deletesLeft < 0) {
              assertThat(failure)
                  .hasMessageMatching("deleted \\d+ of \\d+ expired objects, then: locked");
            } else {
              assertThat(failure).isNull();
            }
            lastWanted.values().removeIf(time -> !time.plus(DAY).isAfter(shelf.now));
            Folder folder = shelf.folder();
            assertThat(new ChainIndex(folder).objects())
                .containsAll(wanted)
                .containsAll(lastWanted.keySet())
                .containsAll(folder.data());
            assertThat(RestoreWindows.of(shelf.catalog(), folder).holes())
                .allMatch(hole -> hole.kind() == Gap.Kind.EXPIRED);
          }
          shelf.deletesLeft = Integer.MAX_VALUE;
          shelf.expireTwice(keep);
          assertThat(shelf.folder().data()).hasSameElementsAs(wanted);
        });
  }

  @Test
  void witnessesOfAnIdleClusterDoNotPileUp() throws IOException {
    Shelf shelf = new Shelf();
    for (int i = 0; i < 5; i++) {
      shelf.chain();
    }
    shelf.expireTwice(ONE);
    assertThat(shelf.folder().all(ObjectKind.WITNESS)).hasSize(1);
  }

  @Test
  void whatAHeadNamesStaysBesideTheBaseOfAKilledRun() throws IOException {
    Shelf shelf = new Shelf();
    shelf.chain(2);
    Bytes head = shelf.objects.get("prod/a/head");
    shelf.chain();
    shelf.put("prod/a/head", head);
    shelf.expireTwice(ONE);
    assertThat(shelf.folder().gone()).isEmpty();
  }

  @Test
  void aMarkFromAClockThatIsBehindStillTakesADay() throws IOException {
    Shelf shelf = new Shelf();
    List<ObjectName> old = shelf.chain(2);
    shelf.chain(2);
    shelf.now = shelf.now.minus(DAY);
    shelf.expireTwice(ONE);
    assertThat(shelf.folder().data()).containsAll(old);
  }

  @Test
  void theLastChainThatNoWitnessDisputesStays() throws IOException {
    Shelf shelf = new Shelf();
    List<ObjectName> agreed = shelf.chain();
    shelf.verdict = Witness.Verdict.DIFFERS;
    shelf.chain(1);
    shelf.chain(1);
    shelf.expireTwice(ONE);
    assertThat(shelf.folder().data()).containsAll(agreed);
  }

  @Test
  void nothingGoesWhileTheNewestChainIsDamagedOrAPlanNeedsIt() throws IOException {
    Shelf shelf = new Shelf();
    List<ObjectName> old = shelf.chain(2);
    shelf.put(PATH + shelf.chain(2).getFirst(), Bytes.EMPTY);
    assertThatThrownBy(() -> shelf.expireTwice(ONE)).isInstanceOf(CorruptException.class);
    assertThat(shelf.folder().data()).containsAll(old);
    shelf.put("plans/notes", Bytes.of(old.getLast().text().getBytes(StandardCharsets.UTF_16)));
    assertThatThrownBy(() -> new Expiry(shelf.catalog(), shelf.now).planRemoval(shelf.folder()))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void aPlanThatIsNoTextStopsExpiry() throws IOException {
    Shelf shelf = new Shelf();
    shelf.chain(2);
    shelf.put("plans/notes", Bytes.of("keep all".getBytes(StandardCharsets.UTF_16LE)));
    assertThatThrownBy(() -> new Expiry(shelf.catalog(), shelf.now))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("plans/notes", "zero byte", "nothing expires");
  }

  /// A store in memory, and one machine that saves to it.
  private static final class Shelf implements ObjectStore {
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuuMMdd't'HHmmss.SSS'z'").withZone(ZoneOffset.UTC);

    final SortedMap<String, Bytes> objects = new TreeMap<>();
    final List<List<ObjectName>> chains = new ArrayList<>();
    Instant now = Instant.parse("2026-12-24T00:00:00Z");
    Witness.Verdict verdict = Witness.Verdict.EQUAL;
    int deletesLeft = Integer.MAX_VALUE;
    private long revision = 1;
    private long serial;

    /// {@return a new base, and segments of so many revisions}
    List<ObjectName> chain(int... lengths) {
      List<ObjectName> chain =
          new ArrayList<>(List.of(add("base", revision, ++serial, "" + revision)));
      add("witness", revision, serial, revision + "." + verdict.word());
      for (int length : lengths) {
        revision += length;
        chain.add(
            add("segment", revision - length, ++serial, (revision - length) + "." + revision));
      }
      Label label =
          new Position(revision, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY)
              .into(Label.of("base").with("member", 1).with("accounts", ""));
      put(
          "prod/a/head",
          Head.begin(HISTORY, 1)
              .after(chain.getFirst(), label)
              .after(chain.getLast(), label)
              .reaching(now, now, DAY)
              .label(now, "")
              .encode(Keys.NONE));
      chains.add(chain);
      return chain;
    }

    private ObjectName add(String kind, long from, long number, String tag) {
      Bytes content = Bytes.ofLong(number);
      String name =
          "%s-%012d-%012d-%d-%s-%s-%.32s.zst"
              .formatted(
                  kind,
                  from,
                  revision,
                  number,
                  TIME.format(now),
                  tag,
                  Sha256Trailer.of(content.segment()).toHex());
      put(PATH + name, content);
      return ObjectName.parse(name).orElseThrow();
    }

    Catalog catalog() throws IOException {
      return Catalog.read(new Repository(this, Keys.NONE), "");
    }

    Folder folder() throws IOException {
      return catalog().folders().getFirst();
    }

    void expire(Keep keep) throws IOException {
      Expiry expiry = new Expiry(catalog(), now);
      expiry.apply(expiry.plan(folder(), keep));
    }

    void expireTwice(Keep keep) throws IOException {
      expire(keep);
      now = now.plus(DAY);
      expire(keep);
    }

    @Override
    public String location() {
      return "memory";
    }

    @Override
    public List<Entry> list(String folder) {
      return objects.keySet().stream()
          .filter(name -> name.startsWith(folder))
          .map(name -> new Entry(name, objects.get(name).length()))
          .toList();
    }

    @Override
    public boolean exists(String name) {
      return objects.containsKey(name);
    }

    @Override
    public InputStream open(String name) {
      return new ByteArrayInputStream(objects.get(name).toArray());
    }

    @Override
    public void put(String name, Path file) throws IOException {
      put(name, Bytes.of(Files.readAllBytes(file)));
    }

    @Override
    public void put(String name, Bytes content) {
      objects.put(name, content);
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) {
      return objects.computeIfAbsent(name, _ -> content).equals(content);
    }

    @Override
    public void delete(String name) {
      if (--deletesLeft < 0) {
        throw new RefusedException("locked");
      }
      objects.remove(name);
    }

    @Override
    public void close() {}
  }
}
