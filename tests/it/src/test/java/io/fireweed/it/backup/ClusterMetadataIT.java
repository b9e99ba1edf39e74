package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.UserLogin;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What a watch cannot give: leases, alarms, members, users and roles.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class ClusterMetadataIT {
  @TempDir Path folder;

  @Test
  void theHeadHasTheNamesOfTheMembers() throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      assertThat(saver.head().notes("member-name"))
          .singleElement()
          .asString()
          .matches("[0-9a-f]+ " + site.member(0).name());
    }
  }

  @Test
  void leaseThatWasNeverSeenGetsTheShortestTime() throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      Client client = site.client();
      client.grant(1, 900);
      saver.backup();
      client.grant(2, 700);
      saver.backup();
      client.grant(0xabc, 5000);
      client.put(Ask.put("a", "1").setLease(0xabc));
      client.revoke(0xabc);
      saver.backup();

      assertThat(saver.read("ls", "@rev:2").requireSuccess().err()).doesNotContain("leases");
      assertThat(saver.restore("@rev:2").requireSuccess().err())
          .contains("these leases get 700 s: abc");
      assertThat(saver.restored().leases()).isEqualTo(Map.of(1L, 900L, 2L, 700L, 0xabcL, 700L));
      assertThat(saver.contents("@rev:3").pairs()).isEmpty();
      assertThat(saver.restored().leases()).containsOnlyKeys(1L, 2L);
    }
  }

  @Test
  @Tag("release")
  void leaseThatRanOutSinceCostsNoRevisionAndRunsOutAgainAfterARestore() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      relay.beforeNext(
          "Snapshot",
          () ->
              Eventually.within(
                  Member.PATIENCE,
                  () -> "a key on a lease",
                  () ->
                      site.client()
                          .put(Ask.put("a", "1").setLease(site.client().grant(0, 1).getID()))
                          .hasHeader()));
      saver.backup();
      Eventually.within(Member.PATIENCE, () -> "its end", () -> site.client().revision() == 3);
      saver.backup();

      assertThat(saver.contents("@rev:2").pairs()).containsExactly("a=1");
      assertThat(saver.contents("@latest").revision()).isEqualTo(3);
      site.restore(saver, "@rev:2", "none");
      Eventually.within(
          Member.PATIENCE,
          () -> "its second end",
          () -> site.client().range(Ask.range("a")).getCount() == 0);
    }
  }

  @Test
  void leasesAreKnownAsTheNewestBaseHasThem() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      Client client = site.client();
      client.grant(1, 900);
      relay.beforeNext(
          "Snapshot",
          () -> {
            client.revoke(1);
            client.grant(1, 800);
            client.grant(2, 700);
          });
      saver.backup();
      client.revoke(2);

      saver.backup();

      assertThat(saver.contents("@latest").leases()).isEqualTo(Map.of(1L, 800L));
    }
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  @GateCases(1)
  void changeOfUsersOrRolesGivesABaseAndAUserWithoutRootIsToldSo(Kind kind) throws IOException {
    try (Site site = new Site(folder, kind, 1)) {
      Saver saver = new Saver(folder, site.urls());
      ClientOptions nobody = saver.client;
      saver.client = nobody.withLogin(new UserLogin("root", "sesame"));
      List.of("user add root:sesame", "role add root", "user grant-role root root", "role add read")
          .forEach(site::etcdctl);
      saver.backup();
      for (String change :
          List.of(
              "user add reader:sesame",
              "role grant-permission read read --from-key ",
              "user grant-role reader read",
              "auth enable")) {
        site.etcdctl(change);
        assertThat(saver.backup().notes())
            .map(Advice::text)
            .as(change)
            .containsExactly("a new full snapshot, because users or roles changed");
      }
      site.client().as("root", "sesame").put("a", "1");
      assertThat(saver.backup().base()).isEmpty();

      for (ClientOptions weak :
          List.of(nobody, nobody.withLogin(new UserLogin("reader", "sesame")))) {
        saver.client = weak;
        assertThatThrownBy(saver.whenBaseIsDue()::backup)
            .isInstanceOf(RefusedException.class)
            .hasMessageContaining("role root")
            .hasMessageNotContaining("sesame");
      }
      saver.client = nobody.withLogin(new UserLogin("root", "wrong"));
      assertThatThrownBy(saver::backup)
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("password");
      site.restore(saver, "@latest", "none");
      assertThat(site.client().as("reader", "sesame").range(Ask.range("a")).getCount()).isOne();
    }
  }
}
