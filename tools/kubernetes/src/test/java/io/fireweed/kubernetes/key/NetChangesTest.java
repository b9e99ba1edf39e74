package io.fireweed.kubernetes.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class NetChangesTest {
  @Test
  void eachObjectCountsOnceByWhatBecameOfIt() {
    NetChanges changes = new NetChanges();
    for (String write :
        List.of(
            "pods/shop/brief 1",
            "pods/shop/brief 0",
            "leases/kube-system/scheduler 9",
            "deployments/shop/web 4",
            "deployments/shop/web 0",
            "secrets/shop/again 0",
            "secrets/shop/again 1",
            "minions/a 1",
            "minions/a 2",
            "minions/b 1",
            "minions/c 1",
            "minions/d 1")) {
      changes.add(
          Bytes.ofUtf8("/registry/" + write.split(" ")[0]), Long.parseLong(write.split(" ")[1]));
    }

    assertThat(changes.lines())
        .containsExactly(
            "created 4 nodes: a, b, c and 1 more",
            "changed 1 secret: shop/again",
            "deleted 1 deployment: shop/web");
  }
}
