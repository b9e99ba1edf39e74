package io.fireweed.it.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Agents with `backup.may-wait`.
@Tag("guards")
@Tag("release")
class WaitingWritesIT extends Scenarios {
  @Test
  void waitingWritesAreSavedUnaskedAndSurviveTheLossOfTheirCluster() throws IOException {
    site.every = "1h, may-wait: [beat]";
    site.size = 1;
    m1.start();
    long first = site.write("base");
    try (RunningAgent agent = m1.agent().awaitWatching(first)) {
      agent.await(RunningAgent.stored(site.write("real")));
      assertThat(agent.await(RunningAgent.stored(beat("beat-1"))).alarms()).isEmpty();
      long last = beat("beat-2");
      agent.await(
          RunningAgent.stored(last)
              .or(coverage -> coverage.capture().orElseThrow().lagRevisions() > 0));
      site.age();
      site.lose(m1);
      agent.await(RunningAgent.stored(last));
    }
    site.recover();
    site.requireRecovered();
  }

  private long beat(String key) {
    site.acknowledged.put(key, key);
    return m1.ask(client -> client.put(Bytes.ofUtf8(key), Bytes.ofUtf8(key)));
  }
}
