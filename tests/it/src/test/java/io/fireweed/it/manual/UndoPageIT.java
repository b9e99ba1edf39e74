package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.it.Page;
import io.fireweed.it.backup.RunningAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The runbook after a deletion, and the page of `undo` and `put-back`.
@Tag("undo")
@Tag("release")
class UndoPageIT {
  private static final Page PAGE = Page.of("docs/restore/undo.md");
  private static final String[] LISTING = {
    "get",
    "deploy,rs,po,secret,sa,cm",
    "-n",
    "shop",
    "-o",
    "jsonpath={.items[*].metadata.uid} {.items[*].data.pin}"
  };

  @TempDir Path folder;

  @Test
  void aDeletedNamespaceComesBackWithItsUidsByTheCommandThatTheFirstPrints() throws Exception {
    try (ControlPlane plane =
            ControlPlane.start(
                folder.resolve("plane"),
                ControlPlane.Option.CONTROLLERS,
                ControlPlane.Option.ENCRYPTED_SECRETS);
        Operator operator = new Operator(folder);
        RunningAgent agent =
            new RunningAgent(configure(operator, plane.etcd()), Map.of()).awaitWatching(1)) {
      plane.kubectl("create", "namespace", "shop");
      plane.kubectl("create", "-n", "shop", "secret", "generic", "till", "--from-literal=pin=123");
      plane.kubectl("create", "-n", "shop", "deployment", "web", "--image=none", "--replicas=3");
      plane.kubectl(
          "wait",
          "-n",
          "shop",
          "deployment/web",
          "--for=jsonpath={.status.replicas}=3",
          "--timeout=5m");
      String before = plane.kubectl(LISTING);
      plane.kubectl("delete", "namespace", "shop");
      plane.kubectl("create", "configmap", "later");
      agent.await(RunningAgent.stored(revision(operator)));

      List<String> commands =
          operator
              .follow(EmergencyPageIT.PAGE, "Data deleted by mistake")
              .lines()
              .filter(line -> line.contains("fireweed put-back"))
              .toList();
      assertThat(commands).hasSize(1);
      operator.type(commands.getFirst().strip());
      assertThat(plane.kubectl(LISTING)).isEqualTo(before).contains("MTIz");
      plane.kubectl("get", "configmap/later");
    }
  }

  @Test
  void keysArePutBackAndAPlanIsReviewed() throws Exception {
    try (RealEtcd etcd = RealEtcd.start(EtcdPrograms.assumeFrom("3.5"), folder.resolve("etcd"));
        Operator operator = new Operator(folder)) {
      String backup = "fireweed backup -c " + configure(operator, etcd);
      operator.type("etcdctl put /shop/price 42 && etcdctl put /registry/configmaps/shop/a b");
      operator.type(backup);
      operator.type("export REV=" + revision(operator));
      operator.type("etcdctl put /shop/price 0 && etcdctl del --prefix /registry/");
      assertThat(operator.follow(PAGE, "Put keys back"))
          .contains("nothing was changed", "done: 1 written");
      assertThat(operator.follow(PAGE, "Review a plan"))
          .contains("1 to overwrite", "done: 1 written");
      assertThat(operator.type("etcdctl get --prefix / --print-value-only")).isEqualTo("b\n42\n");
    }
  }

  @Test
  void aChangeIsTakenBackAndALaterOneStays() throws Exception {
    try (RealEtcd etcd = RealEtcd.start(EtcdPrograms.assumeFrom("3.5"), folder.resolve("etcd"));
        Operator operator = new Operator(folder)) {
      String backup = "fireweed backup -c " + configure(operator, etcd);
      operator.type("etcdctl put /shop/price 42 && etcdctl put /bank/rate 1 && etcdctl compact 3");
      operator.type(backup);
      operator.type("etcdctl put /shop/price 0");
      operator.type("export CHANGE=" + revision(operator));
      operator.type("etcdctl put /bank/rate 2 && " + backup);
      assertThat(operator.follow(PAGE, "Take a change back"))
          .contains("nothing was changed", "done: 1 written");
      assertThat(operator.type("etcdctl get --prefix / --print-value-only")).isEqualTo("2\n42\n");
    }
  }

  private static long revision(Operator operator) throws Exception {
    return Long.parseLong(
        operator.type("etcdctl get a -w fields | sed -n 's/^.Revision. : //p'").strip());
  }

  private Path configure(Operator operator, RealEtcd etcd) throws Exception {
    operator.addresses().keep(etcd.clientUrl());
    operator.type("export ETCDCTL_ENDPOINTS=" + etcd.clientUrl());
    operator.type("export REPO=file:" + folder.resolve("backups"));
    return Files.writeString(
        folder.resolve("fireweed.yaml"),
        "repository: backups\nmachine-id: a\ncluster: {name: prod, endpoints: ['%s']}\nbackup: {same-disk: accept, work-dir: state}\n"
                .formatted(etcd.clientUrl())
            + Unencrypted.SETTING);
  }
}
