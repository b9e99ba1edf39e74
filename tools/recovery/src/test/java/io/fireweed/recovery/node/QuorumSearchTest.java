package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.QuorumSearch;
import io.fireweed.restore.plan.Address;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class QuorumSearchTest {
  /// A network on which every call of the first attempts runs out of time.
  private static final class SlowNetwork implements Network {
    private final Network real;
    private final int slowCount;
    int attemptCount;

    SlowNetwork(Network real, int slowCount) {
      this.real = real;
      this.slowCount = slowCount;
    }

    @Override
    public void runInBackground(Runnable call) {
      real.runInBackground(call);
    }

    @Override
    public Session connect(Endpoint endpoint, ClientOptions options) {
      if (endpoint.equals(options.endpoints().getFirst())) {
        attemptCount++;
      }
      if (attemptCount > slowCount) {
        return real.connect(endpoint, options);
      }
      return new Session() {
        @Override
        public ClientProbe.Responder askStatus() {
          throw new UnavailableException(endpoint + " does not answer in time");
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public Map<Address, Port> probe(Collection<Address> addresses) throws IOException {
      return real.probe(addresses);
    }

    @Override
    public boolean isLocal(Address address) {
      return real.isLocal(address);
    }

    @Override
    public boolean isSameHost(String one, String other) {
      return real.isSameHost(one, other);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "3, 0, true, 1",
    "3, 2, true, 3",
    "3, 3, false, 3",
    "1, 0, false, 1",
    "0, 0, false, 1"
  })
  void onlyMembersThatMayBeSlowAreAskedAgain(
      int runningCount, int slowCount, boolean isFound, int attempts) throws IOException {
    ModelWorld world = new ModelWorld();
    world.addStopped(3);
    world.machines.forEach(ModelMachine::start);
    world.machines.stream().skip(runningCount).forEach(ModelMachine::wipe);
    ModelMachine own = world.machines.getFirst();
    SlowNetwork network = new SlowNetwork(new ModelNetwork(own), slowCount);

    try (QuorumSearch search = QuorumSearch.run(network, own.machine().cluster().client())) {
      assertThat(search.serving().isPresent()).isEqualTo(isFound);
    }
    assertThat(network.attemptCount).isEqualTo(attempts);
  }
}
