package io.fireweed.recovery.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.restore.plan.Peer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// This machine has every address of loopback, and none that is reserved for documentation.
@Tag("recovery")
class NewAddressTest {
  private static final String HERE = "http://127.0.0.1:2380";

  private static Optional<NewAddress> find(String known, String flags, LastSeenMember.Reach reach) {
    return NewAddress.find(
        new Peer("m2", 7, List.of(known), List.of()),
        List.of(EtcdFlags.ofCommand("etcd " + flags, _ -> "")),
        List.of(new LastSeenMember("m2", List.of(known), reach, MemberDir.of(Path.of("data")))),
        new SocketNetwork());
  }

  private static String flags(String name, String advertised, String listened) {
    return "--name %s --initial-advertise-peer-urls %s --listen-peer-urls %s"
        .formatted(name, advertised, listened);
  }

  @Test
  void etcdsOwnFlagsNameTheNewAddress() {
    assertThat(find("http://127.0.0.1:1", flags("m2", HERE, HERE), LastSeenMember.Reach.DIRECT))
        .contains(new NewAddress(List.of(HERE), true));
  }

  @Test
  void theFlagsOfAnotherMemberSayNothing() {
    assertThat(find("http://127.0.0.1:1", flags("m1", HERE, HERE), LastSeenMember.Reach.DIRECT))
        .isEmpty();
  }

  @Test
  void aFlagThatEtcdHasIgnoredSinceAMemberUpdateIsNoNewAddress() {
    assertThat(find(HERE, flags("m2", "http://127.0.0.1:1", HERE), LastSeenMember.Reach.DIRECT))
        .isEmpty();
  }

  @Test
  void aMemberBehindNatHasNotMoved() {
    assertThat(
            find("http://192.0.2.1:2380", flags("m2", HERE, HERE), LastSeenMember.Reach.TRANSLATED))
        .isEmpty();
  }
}
