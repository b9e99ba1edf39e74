package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.TestTier;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.it.served.Ask;
import io.fireweed.it.undo.Desk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Four accidents, again and again, with the controllers running.
///
/// Each lap has two of each, so the ten laps of the soak are twenty rounds. The objects stay from
/// lap to lap, so the garbage collector has seen each owner die before.
@Tag("undo")
@Tag("soak")
class PutBackRoundsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /// Part of the promise: what has stayed so long is no longer in any controller's queue.
  private static final Duration PROBATION = Duration.ofMinutes(1);

  private static final String GROUP = "kept.example.org";
  private static final List<String> COPIES = List.of("a", "b");
  private static final String KINDS =
      "ns,crd,cm,secret,sa,deploy,rs,po,svc,ep,endpointslices,sts,controllerrevisions,job,widgets.kept.example.org,widgets.a.example.org,widgets.b.example.org";

  @TempDir Path folder;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void aMinuteLaterEveryUidIsTheOldOneAndNoOtherNamespaceWasTouched() throws Exception {
    try (ControlPlane plane = ControlPlane.start(folder, ControlPlane.Option.ENCRYPTED_SECRETS);
        Desk desk = new Desk(folder, plane.etcd())) {
      create(plane, desk);
      Set<String> objects = objects(plane);
      assertThat(objects.stream().filter(line -> line.startsWith("large-a ")))
          .hasSizeGreaterThanOrEqualTo(2_000);
      Map<String, Long> bystanders = bystanders(desk);
      for (int lap = 1; lap <= TestTier.rounds(1, 10); lap++) {
        String point = desk.save();
        COPIES.forEach(copy -> destroy(plane, copy));
        // Each look lists all keys.
        assertThat(
                Retry.every(Duration.ofSeconds(1))
                    .within(PATIENCE)
                    .until(() -> doomed(desk).isEmpty()))
            .as(() -> "left: " + doomed(desk))
            .isTrue();
        try (ExecutorService operators = Executors.newCachedThreadPool()) {
          List<Future<ProgramRun>> runs =
              COPIES.stream()
                  .flatMap(copy ->
                      Stream.of(
                          "--namespace large-" + copy,
                          "deployment/web --namespace tree-" + copy,
                          "crd/widgets." + copy + ".example.org",
                          "--overwrite --namespace stuck-" + copy))
                  .map(words -> operators.submit(() -> desk.putBack(point + " --confirm " + words)))
                  .toList();
          for (Future<ProgramRun> run : runs) {
            run.get().requireSuccess();
          }
        }
        Waiting.pause(PROBATION);
        Set<String> now = objects(plane);
        assertThat(objects.stream().filter(line -> !now.contains(line)))
            .as(
                "lost in lap %d; new: %s",
                lap, now.stream().filter(line -> !objects.contains(line)).toList())
            .isEmpty();
        assertThat(now.stream().filter(line -> !objects.contains(line)))
            .as("surplus in lap " + lap)
            .isEmpty();
        assertThat(bystanders(desk)).isEqualTo(bystanders);
        System.out.println("lap " + lap + " has kept " + now.size() + " objects");
      }
    }
  }

  private static void create(ControlPlane plane, Desk desk) throws Exception {
    create(
        plane,
        Manifests.definition(GROUP)
            + Manifests.definition("a.example.org")
            + Manifests.definition("b.example.org"));
    plane.kubectl("wait", "--for=condition=Established", "--timeout=5m", "crd", "--all");
    create(plane, Manifests.namespace("other") + Manifests.contents("other", GROUP, 1));
    for (String copy : COPIES) {
      String group = copy + ".example.org";
      String custom = "custom-" + copy;
      create(
          plane,
          Stream.of("large-", "tree-", "custom-", "stuck-")
                  .map(name -> Manifests.namespace(name + copy))
                  .collect(Collectors.joining())
              + Manifests.contents("large-" + copy, GROUP, 100)
              + Manifests.workload("Deployment", "tree-" + copy, "web", "", 5)
              + Manifests.contents("stuck-" + copy, GROUP, 2)
              + Manifests.object(
                  "v1",
                  "ConfigMap",
                  "stuck-" + copy,
                  "held",
                  ", finalizers: [example.org/hold]",
                  "")
              + IntStream.range(0, 200)
                  .mapToObj(i -> Manifests.widget(group, custom, "widget" + i, ""))
                  .collect(Collectors.joining()));
      String owner =
          ", ownerReferences: [{apiVersion: %s/v1, kind: Widget, name: widget0, uid: %s}]"
              .formatted(
                  group,
                  plane.kubectl(
                      "get",
                      "-n",
                      custom,
                      "widgets." + group + "/widget0",
                      "-o",
                      "jsonpath={.metadata.uid}"));
      create(
          plane,
          Manifests.workload("Deployment", custom, "owned", owner, 2)
              + Manifests.widget(GROUP, custom, "owned", owner));
    }
    plane.startControllers();
    // 10 for each Deployment of the contents, and one each for their StatefulSet and Job.
    long pods = 12 + COPIES.size() * (202 + 5 + 12 + 2);
    Eventually.within(
        PATIENCE,
        () -> "all pods, and the endpoints of all services",
        () ->
            count(desk, "pods") == pods
                && count(desk, "endpointslices") == 43
                && count(desk, "services/endpoints") == 43);
  }

  private static long count(Desk desk, String resource) {
    return keys(desk).stream().filter(key -> key.startsWith("/registry/" + resource + "/")).count();
  }

  private static Set<String> keys(Desk desk) {
    return desk
        .client()
        .range(Ask.prefix("/registry/").setKeysOnly(true).build())
        .getKvsList()
        .stream()
        .map(row -> row.getKey().toStringUtf8())
        .filter(key -> !key.startsWith("/registry/events/"))
        .collect(Collectors.toSet());
  }

  private static void create(ControlPlane plane, String manifests) {
    plane.kubectlReading(manifests, "create", "--validate=false", "-f", "-");
  }

  private static void destroy(ControlPlane plane, String copy) {
    plane.kubectl(
        "delete",
        "--wait=false",
        "-n",
        "tree-" + copy,
        "namespace/large-" + copy,
        "namespace/stuck-" + copy,
        "deployment/web",
        "crd/widgets." + copy + ".example.org");
  }

  /// {@return some keys that the controllers have yet to delete}
  private static List<String> doomed(Desk desk) {
    return keys(desk).stream()
        .filter(
            Pattern.compile(
                    "/large-|/stuck-./(?!held)|/tree-./web|/custom-./owned|[/.][ab]\\.example\\.org")
                .asPredicate())
        .limit(10)
        .toList();
  }

  /// {@return for each object its namespace, kind, name, UID, owners, and whether it is
  /// terminating}
  private static Set<String> objects(ControlPlane plane) {
    return plane
        .kubectl(
            "get",
            KINDS,
            "-A",
            "-o",
            "jsonpath={range .items[*]}{.metadata.namespace} {.kind} {.metadata.name} {.metadata.uid} {.metadata.ownerReferences[*].uid} {.metadata.deletionTimestamp} {.spec.clusterIP}{'\\n'}{end}")
        .lines()
        .collect(Collectors.toSet());
  }

  /// {@return the revision of each key in the other namespace that no controller keeps up to date}
  private static Map<String, Long> bystanders(Desk desk) {
    return desk.rows().entrySet().stream()
        .filter(row ->
            row.getKey()
                .matches(".*/(configmaps|secrets|widgets|specs|pods)/other/.*|.*/namespaces/other"))
        .collect(Collectors.toMap(Map.Entry::getKey, row -> row.getValue().getModRevision()));
  }
}
