package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ControlPlane.Option;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.it.kubernetes.FilledMessages.Scalars;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.value.JsonText;
import io.fireweed.kubernetes.value.StoredValue;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every field of every kind in every served version has the name and the form that it has in the
/// API server's JSON: when it is set, when it is zero, and when it is absent.
///
/// [FilledMessages] go straight into etcd. The API server is asked for each as protobuf and as
/// JSON, and our reading of the first has to be the second. What this finds is mended in
/// `json-forms.txt`.
@Tag("undo")
@Tag("release")
class EveryFieldIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int DEEPEST = 12;

  /// These are stored as JSON.
  private static final Set<String> OTHER_GROUPS =
      Set.of("apiextensions.k8s.io", "apiregistration.k8s.io");

  private final Set<String> differences = new TreeSet<>();
  private final List<String> refusals = new ArrayList<>();
  private int compared;

  @TempDir Path folder;

  private record Resource(String apiVersion, String kind, String plural, String namespace) {
    String path(String name) {
      return base(apiVersion)
          + (namespace.isEmpty() ? "" : "/namespaces/" + namespace)
          + "/"
          + plural
          + "/"
          + name;
    }
  }

  @Test
  void protobufIsReadAsTheApiServerWritesItsJson() throws Exception {
    FilledMessages messages = new FilledMessages();
    try (ControlPlane plane = ControlPlane.start(folder, Option.EVERY_FEATURE);
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      List<Resource> resources = resources(plane);
      assertThat(resources).hasSizeGreaterThan(70);
      for (Resource resource : resources) {
        if (!messages.knows(resource.apiVersion(), resource.kind())) {
          assertThat(resource.apiVersion()).as(resource.kind()).containsAnyOf("alpha", "beta");
          continue;
        }
        for (Scalars scalars : Scalars.values()) {
          for (int depth = scalars == Scalars.ABSENT ? 0 : DEEPEST; depth <= DEEPEST; depth++) {
            String name = "filled-" + compared++;
            Bytes key =
                new ObjectKey("/registry/", "", resource.plural(), resource.namespace(), name)
                    .key();
            ProtoWriter metadata = new ProtoWriter().utf8(1, name).utf8(3, resource.namespace());
            Bytes value =
                messages.value(resource.apiVersion(), resource.kind(), metadata, scalars, depth);
            callEtcd(
                http,
                plane,
                "put",
                JSON.createObjectNode().put("key", key.toArray()).put("value", value.toArray()));
            compare(plane, resource, name, key);
            callEtcd(http, plane, "deleterange", JSON.createObjectNode().put("key", key.toArray()));
          }
        }
      }
    }
    assertThat(refusals).isEmpty();
    // The API server gives these claims a kind when it reads them, and protobuf has no place for
    // it.
    assertThat(differences)
        .map(found -> found.split(":")[0])
        .containsExactly(
            "apps/v1 StatefulSet.spec.volumeClaimTemplates[0].apiVersion",
            "apps/v1 StatefulSet.spec.volumeClaimTemplates[0].kind");
  }

  private void compare(ControlPlane plane, Resource resource, String name, Bytes key)
      throws Exception {
    HttpResponse<byte[]> protobuf =
        plane.get(resource.path(name), "application/vnd.kubernetes.protobuf");
    HttpResponse<byte[]> json = plane.get(resource.path(name), "application/json");
    JsonNode theirs = JSON.readTree(json.body());
    if (json.statusCode() != 200) {
      refusals.add(resource + ": " + theirs.path("message"));
      return;
    }
    StoredValue ours =
        StoredValue.find(key, Bytes.of(protobuf.body()), StoredValue.Secrets.SHOWN).orElseThrow();
    assertThat(ours).as(resource.toString()).isInstanceOf(StoredValue.Decoded.class);
    differences.addAll(
        JsonDifferences.of(
            resource.apiVersion() + " " + resource.kind(),
            JSON.readTree(JsonText.of(((StoredValue.Decoded) ours).object())),
            theirs));
  }

  private static List<Resource> resources(ControlPlane plane) throws Exception {
    List<Resource> resources = new ArrayList<>();
    for (String apiVersion : plane.kubectl("api-versions").split("\n")) {
      for (JsonNode resource :
          JSON.readTree(plane.get(base(apiVersion), "application/json").body()).get("resources")) {
        boolean isStored = resource.get("verbs").toString().contains("watch");
        if (isStored && !OTHER_GROUPS.contains(apiVersion.split("/")[0])) {
          resources.add(
              new Resource(
                  apiVersion,
                  resource.get("kind").asText(),
                  resource.get("name").asText(),
                  resource.get("namespaced").asBoolean() ? "default" : ""));
        }
      }
    }
    return resources;
  }

  private static String base(String apiVersion) {
    return (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion;
  }

  private static void callEtcd(HttpClient http, ControlPlane plane, String call, JsonNode body)
      throws Exception {
    HttpResponse<String> answer =
        http.send(
            HttpRequest.newBuilder(URI.create(plane.etcd().clientUrl() + "/v3/kv/" + call))
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }
}
