package io.fireweed.it.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.Page;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test begins after a failover: etcd was pinned while pg1 led and had one row, then pg1 was
/// stopped, and pg2 has committed 99 more.
@Tag("manual")
@Tag("release")
class PatroniIT extends Scenarios {
  private static final String LEADER = "/service/shop/leader";
  private static final String COUNT = "select count(*) from orders";
  private static final String IS_REPLICA = "select pg_is_in_recovery()";
  private static final String LIFE =
      "select pg_postmaster_start_time(), left(pg_walfile_name(pg_current_wal_lsn()), 8)";

  private final Page guide = Page.of("docs/restore/patroni.md");
  private final List<DatabaseServer> servers = new ArrayList<>();
  private DatabaseServer pg1;
  private DatabaseServer pg2;

  private void failOver(int ttlSeconds) throws IOException {
    pg1 = add("pg1", ttlSeconds);
    pg2 = add("pg2", ttlSeconds);
    site.begin();
    pg1.start();
    awaitLeader(pg1);
    pg1.value("create table orders as select 1 as id");
    pg2.start();
    pg2.await(COUNT, "1");
    // A replica that does not stream yet misses pg1's last checkpoint, and pg1 cannot follow it.
    pg1.await("select state from pg_stat_replication", "streaming");
    site.backup();
    m1.fireweed("pin " + site.repository + "@latest --name good").ends(0);

    pg1.stop();
    assertThat(pg1.sql(COUNT).exitCode())
        .as("PostgreSQL after its Patroni was stopped")
        .isNotZero();
    awaitLeader(pg2);
    pg2.value("insert into orders select generate_series(2, 100)");
  }

  private DatabaseServer add(String name, int ttlSeconds) throws IOException {
    servers.add(new DatabaseServer(site, name, ttlSeconds));
    return servers.getLast();
  }

  @AfterEach
  void stopDatabases() {
    servers.forEach(DatabaseServer::close);
  }

  private void awaitLeader(DatabaseServer server) {
    Eventually.within(
        Site.PATIENCE,
        () -> server.name + " to lead: " + server.lastWords(),
        () -> server.name.equals(m1.keys().get(LEADER)));
    server.await(IS_REPLICA, "f");
  }

  /// Runs the commands of a section, those for Patroni on one server. {@return what they printed}
  private String follow(String heading, DatabaseServer server) {
    List<Page.Step> steps =
        guide.steps().stream().filter(step -> step.heading().equals(heading)).toList();
    assertThat(steps).as(heading).isNotEmpty();
    StringBuilder said = new StringBuilder();
    for (Page.Step step : steps) {
      switch (step.command()) {
        case "systemctl start patroni" -> server.start();
        case "systemctl stop patroni" -> server.stop();
        case "systemctl stop etcd" -> site.all().forEach(Box::kill);
        case "fireweed node recover" -> said.append(site.recover());
        case String line when line.startsWith("fireweed ") ->
            said.append(
                m1.fireweed(line.replace("fireweed ", "").replace("\"$WHEN\"", "pin:good"))
                    .ends(0)
                    .text());
        case String line ->
            said.append(
                Site.run(
                    "sh",
                    "-c",
                    line.replace("/etc/patroni/config.yml", server.configuration().toString())));
      }
    }
    return said.toString();
  }

  private void requireAllCommits() {
    assertThat(pg2.value(COUNT)).isEqualTo("100");
    pg2.value("insert into orders values (101)");
    pg1.await(COUNT, "101");
    assertThat(pg1.value(IS_REPLICA)).isEqualTo("t");
    assertThat(m1.keys()).containsEntry(LEADER, pg2.name);
  }

  /// By its lease alone, a leader key with `ttl: 900` looks like data.
  @ParameterizedTest
  @ValueSource(ints = {60, 900})
  @ReleaseCases(1)
  void goingBackInTimeKeepsThePrimaryAndItsCommits(int ttlSeconds) throws IOException {
    failOver(ttlSeconds);
    String life = pg2.value(LIFE);
    site.backup();
    m1.fireweed("recover --at pin:good --dry-run")
        .ends(ttlSeconds < 600 ? 0 : 4, LEADER + " (moved)");

    assertThat(follow("Pause Patroni", pg2)).containsPattern("pg2 .* Leader");
    servers.forEach(server -> follow("Stop Patroni", server));
    assertThat(follow("Restore etcd without the old leader key", pg2))
        .contains("leaving out")
        .doesNotContain("[stale-locks]");
    assertThat(m1.keys()).doesNotContainKey(LEADER);
    assertThat(m1.keys().get("/service/shop/config")).doesNotContain("pause");
    follow("Start the primary first", pg2);
    awaitLeader(pg2);
    follow("Start the replicas", pg1);

    requireAllCommits();
    assertThat(pg2.value(LIFE)).as("pg2 was neither restarted nor promoted again").isEqualTo(life);
  }

  @Test
  void aRunningPatroniGoesOnAfterAllDisksOfEtcdWereLost() throws IOException {
    failOver(60);
    pg1.start();
    pg1.await(COUNT, "100");
    site.backup();
    site.lose(m1, m2, m3);
    pg2.await(IS_REPLICA, "t");

    assertThat(follow("After a lost quorum", pg2)).doesNotContain("[stale-locks]");

    awaitLeader(pg2);
    requireAllCommits();
  }
}
