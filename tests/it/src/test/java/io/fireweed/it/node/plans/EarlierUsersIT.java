package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Slow;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Scenarios;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Going back in time brings old passwords back, and the operator learns that before etcd stops.
@Slow
class EarlierUsersIT extends Scenarios {
  private static final String NOTE = "users, roles or passwords have changed since this point";

  @ParameterizedTest
  @EnumSource(names = {"GO_3_4", "GO_3_5"})
  void aPlanSaysThatItUndoesAChangeOfPassword(Kind kind) {
    site.size = 1;
    m1.kind = kind;
    site.begin();
    m1.addUser("shop");
    site.backup();
    String goBack = "recover --at rev:" + site.write("good");
    site.write("undone");
    site.backup();
    assertThat(m1.fireweed(goBack + " --dry-run").ends(0).text()).doesNotContain(NOTE);

    m1.deleteUser("shop");
    m1.etcdctl("user add shop:changed").requireSuccess();
    site.backup();

    assertThat(m1.fireweed("recover --dry-run").ends(0).text()).doesNotContain(NOTE);
    m1.fireweed(goBack).ends(0, NOTE);
  }
}
