package io.fireweed.recovery.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.restore.plan.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("recovery")
class MemberRoundTest {
  private static final ClientOptions OPTIONS = ClientOptions.of("http://m1:2379", "http://m2:2379");

  /// A network on a machine so busy that no call begins before the test lets it.
  private static final class BusyNetwork implements Network {
    final List<Runnable> waiting = new ArrayList<>();
    final List<Endpoint> asked = new ArrayList<>();
    final Set<Endpoint> open = new HashSet<>();

    @Override
    public void runInBackground(Runnable call) {
      waiting.add(call);
    }

    @Override
    public Session connect(Endpoint endpoint, ClientOptions options) {
      open.add(endpoint);
      return new Session() {
        @Override
        public ClientProbe.Responder askStatus() {
          asked.add(endpoint);
          throw new UnavailableException(endpoint + " does not answer");
        }

        @Override
        public void close() {
          open.remove(endpoint);
        }
      };
    }

    @Override
    public Map<Address, Port> probe(Collection<Address> addresses) {
      return Map.of();
    }

    @Override
    public boolean isLocal(Address address) {
      return false;
    }

    @Override
    public boolean isSameHost(String one, String other) {
      return one.equals(other);
    }
  }

  @Test
  void aCallThatBeginsAfterTheRoundIsClosedLeavesNoSessionOpen() throws IOException {
    BusyNetwork network = new BusyNetwork();
    try (MemberRound round = new MemberRound(network, OPTIONS)) {
      round.ask(OPTIONS.endpoints(), Duration.ofMillis(1));
      network.waiting.getFirst().run();
      assertThat(network.open).hasSize(1);
    }

    network.waiting.getLast().run();

    assertThat(network.open).isEmpty();
    assertThat(network.asked).containsExactly(OPTIONS.endpoints().getFirst());
  }
}
