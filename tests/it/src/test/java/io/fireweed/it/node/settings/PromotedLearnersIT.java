package io.fireweed.it.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.ClusterMembers;
import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.storage.membership.StoredMembership;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster that grew by learners, with the dbs that etcd 3.5.1 to 3.5.19 leave. Those releases
/// never update a member's row, so it keeps the mark of a learner and gets no name or client URL.
@Tag("recovery")
@Tag("release")
class PromotedLearnersIT extends Scenarios {
  private List<Box> members = List.of();

  @BeforeEach
  void grow() {
    members = List.of(m1, m2, m3);
    members.forEach(box -> box.kind = Kind.GO_3_5);
    site.size = 1;
    site.begin();
    growFromOne();
    members.forEach(box -> box.listed = Optional.of(members));
    site.write("grown");
    site.backup(m1);
  }

  private static void stopWithRowsAsAdded(Box box) throws IOException {
    box.put("flushed");
    box.delete("flushed");
    box.awaitWritesInDb();
    box.kill();
    writeRowsAsAdded(box);
  }

  private static void writeRowsAsAdded(Box box) throws IOException {
    List<MemberRow> rows;
    try (DbFile file = DbFile.open(new LocalDisk(), box.db());
        ReadTx tx = file.read()) {
      rows = StoredMembership.of(tx).members();
    }
    try (Db db = Db.open(new LocalDisk(), box.db(), DbOptions.existing());
        WriteTx tx = db.begin()) {
      for (MemberRow row : rows) {
        MemberRow added =
            row.name().equals("m1")
                ? MemberRow.voter(row.id(), row.peerUrls(), "m1")
                : row.withRole(MemberRow.Role.LEARNER).withAttributes(MemberAttributes.NONE);
        tx.requireBucket(EtcdBucket.MEMBERS.bytes()).put(added.key(), added.value());
      }
      tx.commit();
    }
  }

  @Test
  void aFullSnapshotHasTheMembersThatTheClusterListed() throws IOException {
    members.forEach(Box::awaitWritesInDb);
    site.kill(members);
    for (Box box : members) {
      writeRowsAsAdded(box);
    }
    // Later releases repair the row of each member that starts, so m3 stays down.
    List.of(m1, m2).forEach(Box::start);
    site.write("later", List.of(m1, m2));
    m1.fireweed("save " + site.repository).ends(0);

    m3.start();
    m3.header();
    m1.fireweed("doctor").says("was built, for [m1, m2, m3]");
    site.lose(m1, m2, m3);
    site.onEach(members, "recover", 0);
    site.requireRecovered(members);
  }

  @Test
  void theFirstMemberIsNotTakenForAClusterOfOne() throws IOException {
    stopWithRowsAsAdded(m1);
    m1.node("join").ends(0);
    site.requireOneCluster(members);
  }

  @Test
  void theWritesOfASurvivingDiskAreStoredWithAllMembers() throws IOException {
    site.write("newer");
    stopWithRowsAsAdded(m1);
    site.lose(m2, m3);
    site.onEach(members, "recover", 0);
    site.requireRecovered(members);

    Catalog catalog = site.catalog();
    ClusterGeneration old = new ClusterGenerations(catalog).generationOf(catalog.folders());
    assertThat(ClusterMembers.read(catalog, List.of(old)))
        .extracting(MemberRow::name)
        .containsExactlyInAnyOrder("m1", "m2", "m3");
  }

  @Test
  void noPlanLeavesOutAVoterThatTheClusterHasNamed() throws IOException {
    m1.ask(client ->
        client.members().size() > 3
            || client
                .ask(
                    Rpc.MEMBER_ADD,
                    MemberAddRequest.newBuilder()
                        .addPeerURLs("http://127.0.0.1:" + FreePorts.one())
                        .build())
                .hasHeader());
    site.backup(m1);
    site.kill(members);
    m1.fireweed("recover --dry-run").ends(0);

    // The head now knows the new member by a name that the saved rows lack.
    Catalog catalog = site.catalog();
    Folder folder = catalog.folders().getFirst();
    Head head = folder.head().orElseThrow().withNotes(Head.VOTER, List.of("m1", "m2", "m3", "m4"));
    Repository repository = catalog.repository();
    repository
        .store()
        .put(folder.headPath(), head.label(head.written(), "").encode(repository.keys()));
    m1.fireweed("recover --dry-run").ends(4, Code.WRONG_MEMBERS, "m4", "--members");
    m1.fireweed("recover --dry-run --members m1=" + m1.peerUrl).ends(0);
  }

  @Test
  void aSalvageProposesAllMembers() throws IOException {
    stopWithRowsAsAdded(m1);
    site.call(
            "salvage",
            Call.inside(
                List.of(
                    "salvage",
                    m1.data.toString(),
                    "--output",
                    m1.home + "/salvaged.db",
                    "--uncommitted",
                    "keep"),
                Map.of()))
        .says("m1=%s,m2=%s,m3=%s".formatted(m1.peerUrl, m2.peerUrl, m3.peerUrl));
  }
}
