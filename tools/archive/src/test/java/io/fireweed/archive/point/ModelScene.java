package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.ModelSite.Answer;
import io.fireweed.archive.point.ModelSite.Secrecy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A cluster at revision 3 that machine `a` has saved, for the tests of single cases.
abstract class ModelScene {
  @TempDir Path folder;
  ModelSite site;
  ModelCluster prod;
  ModelMachine a;

  @BeforeEach
  void beginInTheClear() throws IOException {
    begin(Secrecy.PLAIN);
  }

  @AfterEach
  void end() throws IOException {
    site.close();
  }

  void begin(Secrecy secrecy) throws IOException {
    site = new ModelSite(Files.createTempDirectory(folder, "site"), secrecy);
    prod = site.write(new ModelCluster(1), 2);
    a = site.machine("a", prod).save();
  }

  /// Writes so many revisions, and saves them.
  ModelMachine advance(ModelMachine machine, int count) throws IOException {
    site.write(machine.cluster, count);
    return machine.save();
  }

  /// Goes on to a chain that has none of the revisions so far.
  void startChain(ModelMachine machine) throws IOException {
    advance(machine, 2).cluster.compact();
    machine.save(ModelMachine.Run.WITH_BASE);
  }

  Answer at(Moment moment) throws IOException {
    return site.restore(moment, Optional.empty());
  }

  static void requireWhole(Answer answer, long revision) {
    assertThat(point(answer).losses()).isEmpty();
    assertThat(point(answer).revision()).isEqualTo(revision);
  }

  static Answer.Point point(Answer answer) {
    assertThat(answer).isInstanceOf(Answer.Point.class);
    return (Answer.Point) answer;
  }

  static String refusal(Answer answer) {
    assertThat(answer).isInstanceOf(Answer.Refused.class);
    return ((Answer.Refused) answer).told();
  }

  void requireSound(ModelMachine machine) throws IOException {
    assertThat(site.monitor().problems()).isEmpty();
    requireWhole(site.latest(), machine.cluster.revision);
  }
}
