package io.fireweed.cli.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.client.UserLogin;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.wire.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The command that cures NOSPACE, in a cluster with a learner and a login.
@Tag("tools")
@Tag("release")
class LearnerDefragIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long QUOTA_BYTES = 3_000_000;
  private static final String CURE =
      "defrag --cluster --compaction --auto-disalarm --etcd-storage-quota-bytes=" + QUOTA_BYTES;

  @TempDir Path folder;

  @Test
  void theVotersAreDefragmentedAndTheAlarmEndsOnlyIfTheLearnerHasRoom() {
    EtcdPrograms programs = EtcdPrograms.find("3.7").orElseGet(() -> EtcdPrograms.assume("3.5"));
    ClusterPlan plan = ClusterPlan.of(2);
    ClusterPlan.Member second = plan.members().getLast();
    ClusterPlan alone = new ClusterPlan(plan.token(), plan.members().subList(0, 1));
    try (RealEtcd voter = RealEtcd.start(programs, alone, folder.resolve("m1"), "--bcrypt-cost=4");
        EtcdClient client =
            EtcdClient.open(
                ClientOptions.of(voter.clientUrl())
                    .withCallLimit(PATIENCE)
                    .withLogin(new UserLogin("root", "sesame")))) {
      for (String words :
          List.of(
              "member add %s --learner --peer-urls=%s".formatted(second.name(), second.peerUrl()),
              "user add root:sesame",
              "user grant-role root root",
              "auth enable")) {
        voter.etcdctl(words.split(" ")).requireSuccess();
      }
      try (RealEtcd learner =
          RealEtcd.launch(
              programs,
              new ClusterPlan(plan.token(), List.of(voter.member(), second)),
              second,
              folder.resolve("m2"),
              List.of(
                  "--initial-cluster-state=existing", "--quota-backend-bytes=" + QUOTA_BYTES))) {
        Eventually.within(
            PATIENCE,
            learner::logText,
            () -> client.members().stream().allMatch(one -> one.getClientURLsCount() > 0));
        client.ask(
            Rpc.ALARM,
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(1)
                .setAlarm(AlarmType.NOSPACE)
                .build());
        String left = "Left etcd member[" + learner.clientUrl() + "] alone: it is a learner";
        String finished = "Finished defragmenting etcd member[" + voter.clientUrl();

        CtlRun cured = run(voter.clientUrl(), CURE + " --move-leader");
        assertThat(cured.out()).as("%s", cured).contains(left, finished, "Disarmed NOSPACE");
        assertThat(cured.exitCode()).isZero();
        assertThat(cured.err()).isEmpty();
        assertThat(run(learner.clientUrl() + "," + voter.clientUrl(), "defrag --compaction").out())
            .contains(left, finished);
        for (String words : List.of("defrag", "defrag --compaction", CURE)) {
          CtlRun refused = run(learner.clientUrl(), words);
          assertThat(refused.exitCode()).isNotZero();
          assertThat(refused.err()).contains("learner");
        }

        Eventually.within(
            PATIENCE,
            learner::logText,
            () -> {
              if (client.alarms().isEmpty()) {
                client.put(Bytes.ofUtf8("key"), Bytes.of(new byte[200_000]));
              }
              return !client.alarms().isEmpty();
            });
        String stays = "Alarms stay: the learner " + learner.clientUrl();
        String room = " --disalarm-threshold=0.5";
        assertThat(run(voter.clientUrl(), CURE + room).out())
            .contains(finished, stays + " has too little space", "etcdctl member remove");
        learner.kill();
        assertThat(run(voter.clientUrl(), CURE + room).out())
            .contains(finished, stays + " does not report its size");
        assertThat(client.alarms()).isNotEmpty();
      }
    }
  }

  private static CtlRun run(String endpoints, String words) {
    return CtlRun.against(
        endpoints,
        Map.of(),
        "",
        CtlRun.words(words + " --user=root:sesame --dial-timeout=20s --command-timeout=10m"));
  }
}
