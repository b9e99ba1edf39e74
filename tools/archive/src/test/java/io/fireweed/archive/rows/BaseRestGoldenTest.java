package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.ProtoWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The field `listed-member` of a base's label, which corrects the members in its db.
@Tag("backup")
class BaseRestGoldenTest {
  private static final ObjectName NAME =
      ObjectName.parse("base-000000000001-000000000004-1-0-00000000-" + "0".repeat(32) + ".zst")
          .orElseThrow();

  /// `{"id":2,"peerURLs":["p"],"name":"m2","clientURLs":["c"]}`
  private static final String LISTED =
      "7b226964223a322c227065657255524c73223a5b2270225d2c226e616d65"
          + "223a226d32222c22636c69656e7455524c73223a5b2263225d7d";

  private static final MemberRow STORED =
      new MemberRow(new MemberId(2), List.of("p"), MemberRow.Role.LEARNER, MemberAttributes.NONE);

  private static final Label LABEL =
      Label.of("base")
          .with("member", 1)
          .with("accounts", "revision:1:off")
          .with("version", "3.5.16")
          .with("buckets", new ProtoWriter().utf8(1, "key").toBytes())
          .with("surroundings", new ProtoWriter().bytes(3, STORED.value()).toBytes());

  private static List<MemberRow> membersIn(Label label) {
    return BaseRest.find(NAME, label).orElseThrow().metadata().members();
  }

  @Test
  void listedMembersReplaceThoseOfTheDb() {
    assertThat(membersIn(LABEL.with("listed-member", LISTED)))
        .containsExactly(
            STORED
                .withRole(MemberRow.Role.VOTER)
                .withAttributes(new MemberAttributes("m2", List.of("c"))));
  }

  @Test
  void withoutTheFieldTheDbCounts() {
    assertThat(membersIn(LABEL)).containsExactly(STORED);
  }
}
