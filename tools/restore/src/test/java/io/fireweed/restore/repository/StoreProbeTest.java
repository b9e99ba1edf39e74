package io.fireweed.restore.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.Finding;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class StoreProbeTest {
  @TempDir Path folder;
  private final List<String> undeleted = new ArrayList<>();

  @Test
  void googlesAnswersAreThoseOfAFitStore() throws IOException {
    assertThat(probe(_ -> false, new FaultyProxy.Pass()))
        .isEqualTo(new StoreProbe.Report(List.of(), List.of()));
    assertThat(undeleted).isEmpty();
  }

  @Test
  void aStoreWithoutUploadsInPartsIsWarnedOf() throws IOException {
    assertThat(
            probe(
                    request -> request.method().equals("POST"),
                    new FaultyProxy.Fail(501, "NotImplemented"))
                .warnings())
        .map(Finding::message)
        .singleElement()
        .asString()
        .contains("above 8 MiB", "501");
  }

  @Test
  void aStoreThatIgnoresARangeIsWarnedOf() throws IOException {
    assertThat(
            probe(
                    request -> "bytes=1-".equals(request.headers().get("range")),
                    new FaultyProxy.Answer("all"))
                .warnings())
        .map(Finding::message)
        .singleElement()
        .asString()
        .contains("cannot be resumed");
  }

  @Test
  void aRejectedConditionalWriteIsOnlyWarnedOf() throws IOException {
    assertThat(
            probe(
                    request -> request.headers().containsKey("if-none-match"),
                    new FaultyProxy.Fail(400, "InvalidArgument"))
                .warnings())
        .map(Finding::message)
        .singleElement()
        .asString()
        .contains("conditional write");
  }

  @Test
  void aDeletionWithoutEffectIsReported() throws IOException {
    probe(request -> request.method().equals("DELETE"), new FaultyProxy.Answer(""));
    assertThat(undeleted).singleElement().asString().contains("still has the file");
  }

  @Test
  void aStoreThatDoesNotReplaceAnObjectIsRefused() {
    assertThatThrownBy(() ->
            probe(
                request ->
                    request.method().equals("PUT")
                        && !request.headers().containsKey("if-none-match"),
                new FaultyProxy.Answer("")))
        .hasMessageContaining("reads back differently");
  }

  private StoreProbe.Report probe(Predicate<FaultyProxy.Request> isOdd, FaultyProxy.Treatment odd)
      throws IOException {
    try (StoreServer server = StoreServer.standIn(folder, Cloud.GOOGLE);
        FaultyProxy proxy = new FaultyProxy(server.port());
        ObjectStore store =
            Stores.open(server.location("repo", proxy.port()), server.environment())) {
      proxy.treat(request -> isOdd.test(request) ? odd : new FaultyProxy.Pass());
      return StoreProbe.run(store, (_, why) -> undeleted.add(why.getMessage()));
    }
  }
}
