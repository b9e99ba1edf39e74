package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.Compare;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.client.Rpc;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.it.served.Ask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member of a restored cluster has lost its db, and has kept its log.
@Tag("recovery")
@Tag("release")
class LostDbIT extends Scenarios {
  private void beginRecovered(int size) throws IOException {
    site.size = size;
    site.begin();
    site.write("before");
    stop();
    site.recover();
  }

  private void stop() throws IOException {
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
  }

  /// Writes as Kubernetes does, on the condition of a revision. {@return all keys}
  private Map<String, String> update() {
    m1.put("object");
    TxnRequest swap =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(Ask.bytes("object"))
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(m1.header().getRevision()))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(Ask.bytes("swapped"))))
            .build();
    m1.ask(client -> client.ask(Rpc.TXN, swap));
    m1.noteCommitted();
    assertThat(m1.keys()).containsKey("swapped");
    return m1.keys();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false"})
  void theLogGoesOnFromThePointOfItsPlan(int size, boolean isSaved) throws IOException {
    beginRecovered(size);
    if (isSaved) {
      site.backup();
    }
    Map<String, String> keys = update();
    stop();
    Files.delete(m1.db());

    site.recover();

    assertThat(m1.keys()).isEqualTo(keys);
  }

  @Test
  @Tag("soak")
  void afterARestoreByHandItHasTheBumpToo() throws IOException {
    site.size = 1;
    site.begin();
    restore(site.repository, List.of(m1));
    Map<String, String> keys = update();
    stop();
    Files.delete(m1.db());

    m1.node("recover --directory use").ends(3, "may not be the state");

    assertThat(m1.keys()).isEqualTo(keys);
  }

  @Test
  void anOldCopyIsNotTakenBesideIt() throws IOException {
    beginRecovered(1);
    site.backup();
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    site.write("paid");
    stop();
    Files.delete(m1.db());
    Site.run("mv", m1.data, m1.data + ".bak");
    Site.run("mv", image, m1.data);

    m1.node("start").ends(4, "data.bak");
    m1.node("recover").ends(4, "data.bak");
  }

  @Test
  void itIsNotAppendedToTheOtherWritesOfOldCopies() throws IOException {
    beginRecovered(3);
    List<Path> images = copiesOfTheOthers();
    m1.put("paid");
    m1.noteCommitted();
    startOldCopies(images);
    m2.put("other", "more");
    site.backup(m2);
    Map<String, String> keys = m2.keys();
    Files.delete(m1.db());
    m1.node("join").ends(4, "fireweed salvage");
    stop();

    assertThat(site.onEach(site.all(), "recover", 3)).contains("contradicts the backups");

    assertThat(m1.keys()).isEqualTo(keys);
  }
}
