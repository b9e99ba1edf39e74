package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.StoredObject;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A large base is not read where a disk has its keys, and the db is the same as from the store.
@Tag("recovery")
@Tag("release")
class LargeDisksIT extends Scenarios {
  private static final String SPARED = "so their full snapshot is not needed";

  /// Leaves a base of over 32 MiB, a lease, segments after it, and writes that no backup has.
  private long beginLarge() {
    site.all().forEach(Box::start);
    Bytes value = Bytes.of(new byte[1_400_000]);
    for (int i = 0; i < 26; i++) {
      m1.ask(client -> client.put(Bytes.ofUtf8("deleted"), value));
    }
    long lease = m1.ask(client -> client.grantLease(0, Duration.ofHours(1)));
    site.write("base");
    site.backup();
    for (String word : List.of("one", "two", "three", "four")) {
      site.write(word);
      site.backup();
    }
    site.write("newer");
    return lease;
  }

  private void damageNewestBase() throws IOException {
    Folder folder = site.catalog().folders().getFirst();
    Path base = site.store().resolve(folder.path() + folder.all(ObjectKind.BASE).getLast());
    byte[] bytes = Files.readAllBytes(base);
    bytes[bytes.length - 30] ^= 1;
    Files.write(base, bytes);
  }

  @Test
  void disksAndTheStoreGiveOneDb() throws IOException {
    long lease = beginLarge();
    site.all().forEach(Box::kill);
    site.lose(m1, m2);

    assertThat(site.recover()).containsOnlyOnce(SPARED);

    site.requireRecovered();
    assertThat(m3.ask(EtcdClient::leases)).contains(lease);
  }

  @Test
  void whereAllDisksSurviveNobodyReadsTheBase() throws IOException {
    beginLarge();
    site.all().forEach(Box::kill);
    damageNewestBase();

    site.recover();

    site.requireRecovered();
  }

  @Test
  void aDamagedBaseThatAnotherMachineNeedsIsLeftAsideByTheNextPlan() throws IOException {
    beginLarge();
    m1.ask(client ->
        client.ask(
            Rpc.USER_ADD,
            AuthUserAddRequest.newBuilder().setName("new").setPassword("secret").build()));
    site.backup();
    site.write("newest");
    site.all().forEach(Box::kill);
    site.lose(m1, m2);
    damageNewestBase();

    Call survivor = m3.node("recover");
    assertThat(site.onEach(List.of(m1, m2), "recover", 3)).contains("fireweed recover cancel");
    Eventually.within(Site.PATIENCE, site::lastWords, () -> !site.catalog().restores().isEmpty());
    m1.fireweed("recover cancel").ends(0);
    assertThat(survivor.exitCode()).isNotZero();
    // As if it had been cancelled a moment sooner.
    Site.run("find", site.store().resolve("plans"), "-name", "*-built-*", "-delete");

    assertThat(site.recover()).doesNotContain(SPARED);
    site.requireRecovered();
  }

  /// A run without its ledger stores what a member says, and cannot compare it.
  @Test
  void aDiskIsNotComparedWithAHashThatOnlyItHasGiven() throws IOException {
    beginLarge();
    site.all().forEach(Box::kill);
    Folder folder = site.catalog().folders().getFirst();
    ObjectName witness = folder.all(ObjectKind.WITNESS).getLast();
    Repository repository = site.catalog().repository();
    Label label = repository.label(folder.path(), witness);
    Files.delete(site.store().resolve(folder.path() + witness));
    StoredObject _ =
        repository.put(
            folder.path(),
            label.with("verdict", "open"),
            InputStream.nullInputStream(),
            site.folder);

    assertThat(site.recover()).doesNotContain(SPARED);
  }

  @Test
  void aDiskWithOtherRowsIsNotTakenForTheBackups() throws IOException {
    beginLarge();
    site.all().forEach(Box::kill);
    Path db = m3.data.resolve("member/snap/db");
    String rows = Files.readString(db, StandardCharsets.ISO_8859_1);
    Files.writeString(db, rows.replace("base", "bass"), StandardCharsets.ISO_8859_1);
    site.lose(m1);

    assertThat(site.recover()).containsOnlyOnce(SPARED);

    site.requireRecovered();
  }
}
