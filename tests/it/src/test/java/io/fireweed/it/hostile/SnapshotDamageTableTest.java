package io.fireweed.it.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.TestTier;
import io.fireweed.it.hostile.Tool.Said;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every damage of the tables, under a right digest, shown to every verb that takes a snapshot.
@Tag("formats")
@Tag("gate")
@Isolated
class SnapshotDamageTableTest {
  private static final int DAMAGED = 3;

  @TempDir(factory = MemoryFolder.class)
  Path folder;

  static Stream<Damage> damages() {
    List<Damage> all =
        Stream.of(PageDamages.all(), RowDamages.all()).flatMap(List::stream).toList();
    return IntStream.iterate(0, at -> at < all.size(), at -> at + TestTier.step(3, 1))
        .mapToObj(all::get);
  }

  @Timeout(60)
  @ParameterizedTest
  @MethodSource("damages")
  void isToldByNameAndNeverRestored(Damage damage) {
    Patient patient = new Patient(folder).become(damage.file().get());
    Said verify = patient.verify();
    assertThat(verify.exit()).as("%s", verify).isEqualTo(damage.exit());
    assertThat(verify.text().toLowerCase(java.util.Locale.ROOT))
        .containsPattern("(?s)" + damage.words());
    assertThat(verify.text()).contains(patient.file().toString());
    for (Said restore : List.of(patient.restore(), patient.restoreThree())) {
      assertThat(restore.exit()).as("%s", restore).isEqualTo(damage.exit());
    }
    if (damage.exit() == DAMAGED) {
      Said from = patient.salvageFrom();
      assertThat(from.exit()).as("%s", from).isEqualTo(DAMAGED);
      Said doctor = patient.doctor();
      assertThat(doctor.out())
          .as("%s", doctor)
          .containsPattern("DAMAGE +db-[a-z-]+: .*/ill[.]etcd/member/snap/db")
          .doesNotContain("healthy");
    }
    for (Said said :
        List.of(
            patient.status(),
            patient.hashKv(),
            patient.listBucket(),
            patient.iterate("key"),
            patient.defrag(),
            patient.restore("--skip-hash-check"))) {
      assertThat(said.calledGood()).as("%s", said).isEqualTo(damage.exit() != DAMAGED);
      if (!said.calledGood()) {
        assertThat(said.text()).as("%s", said).contains(folder.toString());
      }
    }
  }
}
