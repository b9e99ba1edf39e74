package io.fireweed.it.node.starts;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.MemberUpdateRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `m2` and `m3` run on old copies, and only `m1` has the writes that they have lost.
@Tag("guards")
@Tag("release")
class OutvotedMemberIT extends Scenarios {
  private static final String LACK = "has no quorum, and has writes";

  @Test
  void disksThatDifferOnlyBelowACompactionAreNotTakenForEqual() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.put("lost-1", "lost-2");
    compactAndWrite(m1);
    startOldCopies(images);
    m2.put("other-1", "other-2");
    compactAndWrite(m2);
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();

    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();

    assertThat(calls.stream().map(Call::exitCode)).contains(3).isSubsetOf(0, 3);
    // Elections decide which side has the better log. The other side must report its loss.
    site.expectLost(calls.getFirst().exitCode() == 3 ? "lost-.*" : "other-.*");
    m1.node("wait --all").ends(0, "left out of this cluster", "other writes");
  }

  private static void compactAndWrite(Box box) {
    box.put("same-1", "same-2");
    box.compact();
    box.put("same-3", "same-4");
    box.noteCommitted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aListedMemberWithoutAQuorumCountsWhenTheCopiesHavePassedIt(boolean compacts) {
    cutTheFirstOff("lost-1", "lost-2");
    m2.put("other-1", "other-2", "other-3", "other-4");
    if (compacts) {
      m2.compact();
    }

    m2.node("wait --timeout 1s").ends(6, LACK);
    m2.fireweed("doctor").ends(3, LACK);
    m2.fireweed("backup").ends(3, LACK);
  }

  @Test
  void aCopyThatHasMadeAQuorumBesideItIsStoppedAgain() {
    cutTheFirstOff("lost-1", "lost-2");
    m3.kill();

    m3.node("start --timeout 60s").ends(4, LACK, "was stopped again");
  }

  @Test
  void aMemberThatIsOnlyCutOffIsNoAlarm() {
    cutTheFirstOff();
    site.write("more", List.of(m2, m3));
    m2.node("wait").ends(0);
    m2.compact();

    m2.node("wait").ends(0);
    site.backup(m2);
    m2.fireweed("doctor").says(Code.MEMBER_NOT_READY.tag("no leader is known to m1"));
  }

  /// `m1` runs on without a leader, since the copies have other peer URLs for all three.
  ///
  /// @param lost the keys that only it has
  private void cutTheFirstOff(String... lost) {
    site.begin();
    // More than are compared, and before the others by name.
    IntStream.range(0, 70).forEach(i -> m1.put("a-" + i));
    List.of(m2, m3).forEach(Box::header);
    long first = m1.header().getMemberId();
    m1.kill();
    List<Path> own = copiesOfTheOthers();
    String _ = moveInTheList(first);
    Map<Box, Optional<String>> urls = new HashMap<>();
    for (Box box : List.of(m2, m3)) {
      box.peerListen = Optional.of(moveInTheList(box.header().getMemberId()));
      box.kill();
      box.start();
      box.noteCommitted();
      urls.put(box, box.peerListen);
      box.peerListen = Optional.empty();
    }
    site.all().forEach(Box::kill);
    Map<Box, Path> moved = Map.of(m2, m2.image("moved"), m3, m3.image("moved"));
    startOldCopies(own);
    m1.start();
    m1.put(lost);
    m1.header();
    moved.forEach(Box::putBack);
    Eventually.within(
        Site.PATIENCE,
        m1::log,
        () -> m1.askOnce(client -> client.status(m1.endpoint())).getLeader() == 0);
    urls.forEach((box, url) -> box.peerListen = url);
    List.of(m2, m3).forEach(Box::start);
    List.of(m2, m3).forEach(Box::header);
  }

  /// {@return the member's new peer URL}
  private String moveInTheList(long id) {
    String url = "http://127.0.0.1:" + FreePorts.one();
    MemberUpdateRequest move = MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(url).build();
    m2.ask(client ->
        client.members().stream().anyMatch(member -> member.getPeerURLsList().contains(url))
            || client.ask(Rpc.MEMBER_UPDATE, move).hasHeader());
    m3.header();
    return url;
  }
}
