package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster had etcd's default quota, and a member comes back with a smaller one. The old db has
/// 15 MB, of which 8 MB are in use.
@Tag("recovery")
@Tag("release")
class SmallerQuotaIT extends Scenarios {
  private static final String VALUE = "v".repeat(100_000);
  private static final String ENOUGH = "--quota-backend-bytes=12000000";
  private static final String TOO_LITTLE = "--quota-backend-bytes=5000000";

  @ParameterizedTest
  @ValueSource(strings = {"recover", "restore"})
  void aMemberWhoseQuotaIsUnknownGetsNoFreePages(String verb) throws IOException {
    loseTheOnlyMember();
    site.etcdFlags = ENOUGH;
    assertThat(m1.node(verb).ends(0).text()).doesNotContain("[db-near-quota]");
    requireWrites();
  }

  @Test
  void theQuotaOfTheNewMemberCountsAndNotThatOfTheOld() throws IOException {
    loseTheOnlyMember();
    site.etcdFlags = ENOUGH;
    m1.startWords = " " + ENOUGH;
    m1.node("recover").ends(0);
    requireWrites();
  }

  @Test
  void aRestoreByHandKeepsNoFreePages() throws IOException {
    loseTheOnlyMember();
    site.etcdFlags = ENOUGH;
    restore(site.repository, List.of(m1));
    requireWrites();
  }

  @Test
  void aMemberNearItsNewQuotaIsWarnedOf() throws IOException {
    loseTheOnlyMember();
    site.etcdFlags = "--quota-backend-bytes=9500000";
    m1.node("recover").ends(0, Code.DB_NEAR_QUOTA, "quota is 9.5 MB");
    requireWrites();
  }

  @ParameterizedTest
  @ValueSource(strings = {"table", "json"})
  void aMemberOverItsQuotaIsRecoveredAndReported(String format) throws IOException {
    loseTheOnlyMember();
    site.etcdFlags = TOO_LITTLE;
    m1.settings = "clients: {stop: 'true', start: 'touch \"%s/client\"'}".formatted(m1.home);
    m1.node("recover -w " + format)
        .ends(
            3,
            "m1 runs, but refuses writes",
            "quota is 5.0 MB",
            format.equals("json")
                ? "\"problems\":[{\"code\":\"db-near-quota\""
                : "problem   [db-near-quota]");
    assertThat(m1.home.resolve("client")).exists();
    assertThat(m1.keys()).containsKey("key149");
    assertThat(m1.etcdctl("put one more").err()).contains("database space exceeded");
  }

  @Test
  @Tag("soak")
  void aMemberThatJoinsOverItsQuotaIsReported() {
    site.all().forEach(Box::start);
    fill();
    m3.wipe();
    site.etcdFlags = TOO_LITTLE;
    m3.node("join").ends(3, Code.DB_NEAR_QUOTA, "m3 runs, but refuses writes");
  }

  private void loseTheOnlyMember() throws IOException {
    site.size = 1;
    m1.start();
    fill();
    m1.wipe();
    site.awaitStaleBackup();
  }

  private void fill() {
    IntStream.range(0, 150)
        .forEach(i -> m1.ask(client -> client.put(Bytes.ofUtf8("key" + i), Bytes.ofUtf8(VALUE))));
    IntStream.range(0, 70).forEach(i -> m1.delete("key" + i));
    m1.compact();
    site.write("base");
    site.backup();
  }

  private void requireWrites() {
    m1.header();
    m1.etcdctl("put after recovery").requireSuccess();
  }
}
