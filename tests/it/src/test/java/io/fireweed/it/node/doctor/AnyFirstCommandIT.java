package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each accident happens to a cluster of a random size, on random machines, whose replacements have
/// old or new addresses. Whatever the operator types first, and however slow the answers are, the
/// printed advice leads to the whole cluster with the right keys. [Reader] has the further rules.
@Tag("operation")
@Tag("release")
class AnyFirstCommandIT extends Scenarios {
  private static final List<String> FIRST_COMMANDS =
      List.of("doctor", "node start", "node join", "node recover");

  @ParameterizedTest
  @EnumSource(Emergency.Accident.class)
  @ReleaseCases({2, 4, 6, 7, 9, 10, 14, 16, 17, 18})
  void thePrintedAdviceLeadsToTheWholeCluster(Emergency.Accident accident) {
    SeededRandom.check(
        TestTier.rounds(1, 1),
        seeded -> {
          anew();
          // The first numbers of neighbouring seeds are nearly equal.
          Random random = new Random(seeded.nextLong() + accident.ordinal() * seeded.nextLong());
          try (Emergency emergency = new Emergency(site, accident, random)) {
            emergency.happen(accident);
            Reader reader = new Reader(emergency);
            reader.cure(
                FIRST_COMMANDS.get(random.nextInt(FIRST_COMMANDS.size())), random.nextInt(3) == 0);
            IO.println(accident + ": " + reader);
            requireWhole(emergency, reader);
          }
        });
  }

  private void requireWhole(Emergency emergency, Reader reader) {
    List<Box> members = List.copyOf(emergency.machines.values());
    assertThat(members).as(reader::toString).allMatch(box -> box.findPid().isPresent());
    members.forEach(emergency::listMachines);
    site.requireOneCluster(members);
  }
}
