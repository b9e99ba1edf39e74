package io.fireweed.testkit;

import io.fireweed.format.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// What the keys and values of a [GeneratedHistory] look like. An object is known by its number,
/// and keeps its key and its size when it is put again.
public enum GeneratedObjects {
  /// Objects as Kubernetes stores them. With zstd, all values together compress about five times.
  ///
  /// | share | kind | size | content |
  /// |---|---|---|---|
  /// | nine in ten | pod | log-normal, with a median of 1.8 kB | a manifest with random ids |
  /// | one in ten | Secret | the same | random bytes, as after encryption at rest |
  /// | one in 2,000 | ConfigMap | 100 kB to 1 MB | manifests |
  KUBERNETES,

  /// Pods of 300 bytes in one namespace, for measuring the cost of a row rather than of its bytes.
  SMALL;

  private static final int SMALL_BYTES = 300;
  private static final int MEDIAN_BYTES = 1_800;
  private static final double LOG_DEVIATION = 0.6;
  private static final int MIN_LARGE_BYTES = 100_000;
  private static final int NAMESPACE_COUNT = 200;
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  /// Each `#` becomes a random hexadecimal digit.
  private static final byte[] MANIFEST =
      """
      {"metadata":{"name":"web-##########-#####","namespace":"team-##",
      "uid":"########-####-####-####-############","creationTimestamp":"2026-01-1#T1#:3#:2#Z",
      "labels":{"app.kubernetes.io/name":"web","pod-template-hash":"##########"},
      "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-##########",
      "uid":"########-####-####-####-############","controller":true}],
      "managedFields":[{"manager":"kube-controller-manager","operation":"Update",
      "apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:generateName":{},
      "f:labels":{".":{},"f:app.kubernetes.io/name":{},"f:pod-template-hash":{}},
      "f:ownerReferences":{}},"f:spec":{"f:containers":{".":{},"f:image":{},"f:name":{},
      "f:imagePullPolicy":{},"f:resources":{".":{},"f:requests":{"f:cpu":{},"f:memory":{}}},
      "f:terminationMessagePath":{},"f:terminationMessagePolicy":{}},"f:dnsPolicy":{},
      "f:enableServiceLinks":{},"f:restartPolicy":{},"f:schedulerName":{},
      "f:securityContext":{},"f:terminationGracePeriodSeconds":{}}}},{"manager":"kubelet",
      "operation":"Update","subresource":"status","fieldsV1":{"f:status":{"f:conditions":{},
      "f:containerStatuses":{},"f:hostIP":{},"f:phase":{},"f:podIP":{},"f:startTime":{}}}}]},
      "spec":{"containers":[{"name":"web","image":"example.org/web:1.##","resources":{"requests":
      {"cpu":"#00m","memory":"###Mi"}},"volumeMounts":[{"name":"kube-api-access-#####",
      "mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}]}],"nodeName":"node-###"},
      "status":{"phase":"Running","podIP":"10.#.##.##","conditions":[{"type":"Ready",
      "status":"True","lastTransitionTime":"2026-01-1#T1#:3#:2#Z"}],"containerStatuses":[{
      "containerID":"containerd://################################################################",
      "imageID":"sha256:################################################################",
      "restartCount":#,"ready":true,"started":true,"state":{"running":{
      "startedAt":"2026-01-1#T1#:3#:2#Z"}}}],"qosClass":"Burstable"}}
      """
          .getBytes(StandardCharsets.US_ASCII);

  private static final int[] DIGITS =
      IntStream.range(0, MANIFEST.length).filter(i -> MANIFEST[i] == '#').toArray();

  Bytes key(int number) {
    if (this == SMALL) {
      return Bytes.ofUtf8("/registry/pods/some-namespace/" + (1_000_000_000 + number));
    }
    // An odd factor keeps the names distinct, and their order unlike that of their creation.
    int name = number * 0x9e3779b1;
    String kind = isSecret(number) ? "secrets" : isLarge(number) ? "configmaps" : "pods";
    String namespace = "team-" + Math.floorMod(name, NAMESPACE_COUNT);
    return Bytes.ofUtf8(
        "/registry/" + kind + "/" + namespace + "/web-" + HexFormat.of().toHexDigits(name));
  }

  Bytes value(int number, SplittableRandom random) {
    byte[] value = new byte[this == SMALL ? SMALL_BYTES : sizeBytes(number)];
    if (this == KUBERNETES && isSecret(number)) {
      random.nextBytes(value);
    } else {
      fillWithManifests(value, random);
    }
    return Bytes.of(value);
  }

  private static boolean isSecret(int number) {
    return number % 10 == 9;
  }

  private static boolean isLarge(int number) {
    return number % 2_000 == 1_000;
  }

  private static int sizeBytes(int number) {
    SplittableRandom own = new SplittableRandom(number);
    return isLarge(number)
        ? (int) (MIN_LARGE_BYTES * StrictMath.pow(10, own.nextDouble()))
        : (int) (MEDIAN_BYTES * StrictMath.exp(LOG_DEVIATION * own.nextGaussian()));
  }

  private static void fillWithManifests(byte[] value, SplittableRandom random) {
    for (int at = 0; at < value.length; at += MANIFEST.length) {
      int length = Math.min(MANIFEST.length, value.length - at);
      System.arraycopy(MANIFEST, 0, value, at, length);
      for (int i = 0; i < DIGITS.length && DIGITS[i] < length; i++) {
        value[at + DIGITS[i]] = HEX[random.nextInt() & 0xf];
      }
    }
  }
}
