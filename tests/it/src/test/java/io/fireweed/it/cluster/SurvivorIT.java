package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.WatchStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One member of three is left, and was started again: it elects nobody, and still gives out what
/// it has, which a survivor of Go's does not.
@Tag("cluster")
@Tag("release")
class SurvivorIT {
  @TempDir Path temporary;

  @Test
  void whoIsLeftAloneGivesOutWhatItHas() throws IOException, InterruptedException {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS, Kind.OURS, Kind.OURS))) {
      cluster.fill("k", 100);
      cluster.agree();
      Member left = cluster.members().getFirst();
      try (Client client = left.connect();
          WatchStream watch = client.with("hasleader", "true").watch()) {
        watch.created(Ask.watchPrefix("w"));
        cluster.members().stream().skip(1).forEach(Member::kill);
        assertThat(watch.end().toString()).contains("etcdserver: no leader");
      }
      left.kill();
      left.restart();

      ProgramRun[] read = new ProgramRun[1];
      Eventually.within(
          Member.PATIENCE,
          () -> read[0] + "\n" + left.lastWords(),
          () -> {
            read[0] = left.running().etcdctl("get", "k7", "--consistency=s");
            return read[0].exitCode() == 0;
          });
      assertThat(read[0].out()).contains("value of 7");
      for (String url : List.of(left.place().clientUrl(), left.place().metricsUrl())) {
        assertThat(status(url + "/health?serializable=true")).isEqualTo(200);
        assertThat(status(url + "/health")).isEqualTo(503);
      }

      String file = temporary.resolve("left.db").toString();
      left.running().etcdctl("snapshot", "save", file).requireSuccess();
      ProgramRun told =
          left.kind().programs().offlineTool(List.of("snapshot", "status", file, "-w", "json"));
      assertThat(told.requireSuccess().out()).contains("\"revision\":101");
      // The member refuses by itself, long before the client would give up.
      assertThat(left.running().etcdctl("put", "k", "v", "--command-timeout=1h").err())
          .contains("deadline exceeded");
    }
  }

  private static int status(String url) throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create(url)).build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }
}
