package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.EncryptionFileCase;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.undo.Desk;
import io.fireweed.kubernetes.key.ObjectKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real API server confirms the verdicts that `EncryptionKeysTest` expects of Fireweed.
@Tag("undo")
@Tag("release")
class EncryptionFilesIT {
  @TempDir Path folder;

  @Test
  void theApiServerTreatsEachFileAsTheTableSays() throws Exception {
    Path socket = folder.resolve("kms");
    try (KmsPlugin kms = new KmsPlugin(socket);
        ControlPlane plane = ControlPlane.start(folder, List.of(kms.flag()));
        Desk desk = new Desk(folder, plane.etcd())) {
      knowsTheApiGroupOfEachResource(plane);
      plane.kubectl("create", "secret", "generic", "secret-kms2");
      List<EncryptionFileCase.Probe> probes =
          EncryptionFileCase.probes(
              desk.rows().get("/registry/secrets/default/secret-kms2").getValue().toByteArray());
      probes.forEach(one -> desk.client().put(Bytes.ofUtf8(one.etcdKey()), Bytes.of(one.value())));

      SoftAssertions softly = new SoftAssertions();
      for (EncryptionFileCase file : EncryptionFileCase.all(socket)) {
        softly.assertThat(judge(plane, file, probes)).as(file.title()).isEqualTo(file.verdict());
      }
      softly.assertAll();
    }
  }

  /// The entry that serves an object depends on its group, which the keys of built-in kinds lack.
  private static void knowsTheApiGroupOfEachResource(ControlPlane plane) {
    assertThat(plane.kubectl("api-resources", "--verbs=watch", "-o", "name").lines())
        .filteredOn(name -> !name.matches(".*\\.(apiextensions|apiregistration|events)\\.k8s\\.io"))
        .hasSizeGreaterThan(40)
        .allSatisfy(name -> {
          String[] parts = name.split("\\.", 2);
          assertThat(new ObjectKey(ObjectKey.DEFAULT_ROOT, "", parts[0], "", "a").findApiGroup())
              .as(name)
              .contains(parts.length == 2 ? parts[1] : "");
        });
  }

  private String judge(
      ControlPlane plane, EncryptionFileCase file, List<EncryptionFileCase.Probe> probes)
      throws Exception {
    Path path = Files.writeString(folder.resolve("keys.yaml"), file.text());
    if (!plane.startsWith("--encryption-provider-config=" + path)) {
      return EncryptionFileCase.EXITS;
    }
    StringBuilder verdict = new StringBuilder("reads");
    for (EncryptionFileCase.Probe probe : probes) {
      if (plane.answers(probe.apiPath())) {
        verdict.append(' ').append(probe.name());
      }
    }
    return verdict.toString();
  }
}
