package io.fireweed.it.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A wrong cluster passes the revision of the right one, and compacts. No row is left to compare.
@Tag("guards")
@Tag("release")
class CompactedAwayIT extends Scenarios {
  private static final String KEYS_GONE = Code.CHECK_SKIPPED.tag("some of the newest keys");

  /// What clients do all the time.
  enum Load {
    HEARTBEAT,
    LOCKS,
    NEW_KEYS
  }

  private static void passAndCompact(Box box, Load load) {
    switch (load) {
      case HEARTBEAT -> IntStream.range(0, 20).forEach(_ -> box.put("beat"));
      case LOCKS -> box.lockAndUnlock(20);
      case NEW_KEYS -> IntStream.range(0, 20).forEach(i -> box.put("new-" + i));
    }
    box.compact();
  }

  private void begin() {
    site.all().forEach(Box::start);
    m1.put("beat");
    site.begin();
  }

  /// `m3` misses the last writes, and then goes on beside `m2`, which has started empty.
  ///
  /// @return the last term of the true cluster
  private long part(boolean isSaved, Load load) {
    begin();
    site.backup(m2);
    m3.kill();
    IntStream.range(0, 4).forEach(i -> m1.put("paid-" + i));
    m1.put("beat");
    m1.noteCommitted();
    m1.awaitWritesInDb();
    if (isSaved) {
      site.backup(m2);
    }
    long term = m2.header().getRaftTerm();
    m1.kill();
    startBesideAWipedSecond(m3);
    passAndCompact(m3, load);
    return term;
  }

  @ParameterizedTest
  @EnumSource
  void aWipedClusterIsNoHole(Load load) {
    site.size = 1;
    begin();
    m1.wipe();
    m1.start();
    passAndCompact(m1, load);

    m1.node("wait --timeout 1s").ends(6, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m1.fireweed("backup").ends(3, "a new history begins");
    m1.fireweed("ls @latest").ends(4, "--history");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void aRecoveryTellsOfTheTrueDisk(Load load) throws IOException {
    part(false, load);
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();

    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();

    calls.getFirst().ends(3, "missing", "fireweed salvage");
    site.expectLost("paid-.*");
    calls.forEach(Call::exitCode);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void theTrueDiskIsNotOverwritten(Load load) {
    part(false, load);

    m1.node("start").ends(4, Code.DATA_DIR_HAS_MORE_WRITES);
    m1.node("join").ends(4, Code.DATA_DIR_HAS_MORE_WRITES);
  }

  @ParameterizedTest
  @EnumSource(names = {"HEARTBEAT", "NEW_KEYS"})
  void aBackupBesideTheTrueDiskTells(Load load) {
    part(false, load);

    m1.fireweed("backup").ends(3, "is stopped, and has writes");
  }

  @Test
  @Tag("soak")
  void aKeyWithTooManyVersionsBeginsANewHistory() {
    part(true, Load.HEARTBEAT);

    m2.fireweed("backup").ends(3, "a new history begins");
    m2.fireweed("ls @latest").ends(4, "--history");
  }

  @Test
  void keysThatAreGoneAfterAnElectionAreTold() {
    long savedTerm = part(true, Load.LOCKS);
    // If m3 was the leader, both sides have had one election, and so have the same term.
    while (m3.header().getRaftTerm() <= savedTerm) {
      List.of(m2, m3).forEach(Box::kill);
      List.of(m2, m3).forEach(Box::start);
    }
    m3.put("beat", "beat");
    m3.compact();

    m2.fireweed("backup").ends(0, "4 of the keys that were saved last are gone");
    site.expectLost("paid-.*");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberThatWasOnlyDownStarts(boolean isSaved) {
    begin();
    m1.put("beat", "kept", "job");
    m1.noteCommitted();
    m3.header();
    m3.kill();
    if (isSaved) {
      m1.delete("job");
      site.backup();
    }
    m1.put("job");
    passAndCompact(m1, Load.HEARTBEAT);

    m3.fireweed("backup").ends(0);
    m3.node("start").ends(0);
    site.backup();
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "recover"})
  void keysThatWereDeletedWhileAMemberAndTheBackupsWereDownAreAWarning(String verb) {
    begin();
    m1.put("job");
    m1.noteCommitted();
    m3.header();
    m3.kill();
    Stream.of("job", "base").forEach(m1::delete);
    passAndCompact(m1, Load.HEARTBEAT);
    m1.noteCommitted();

    if (verb.equals("start")) {
      m3.node("start").ends(0, KEYS_GONE);
    } else {
      site.lose(m2);
      assertThat(site.recover()).contains(KEYS_GONE, "no longer has 1 of the keys");
    }
    assertThat(m3.keys()).containsKey("segment").doesNotContainKey("job");
  }
}
