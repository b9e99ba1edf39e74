package io.fireweed.bench;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.archive.rows.Row;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// The same puts in every run, one a revision. Values are pieces of a pod's manifest with random
/// ids: those of [SnapshotGenerator] would compress to nearly nothing.
final class GeneratedHistory {
  /// Each `#` becomes a random hexadecimal digit.
  private static final byte[] MANIFEST =
      """
      {"metadata":{"name":"web-##########-#####","namespace":"team-##",
      "uid":"########-####-####-####-############","creationTimestamp":"2026-01-1#T1#:3#:2#Z",
      "labels":{"app.kubernetes.io/name":"web","pod-template-hash":"##########"},
      "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-##########",
      "uid":"########-####-####-####-############","controller":true}]},
      "spec":{"containers":[{"name":"web","image":"example.org/web:1.##","resources":{"requests":
      {"cpu":"#00m","memory":"###Mi"}},"volumeMounts":[{"name":"kube-api-access-#####",
      "mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}]}],"nodeName":"node-###"},
      "status":{"phase":"Running","podIP":"10.#.##.##","conditions":[{"type":"Ready",
      "status":"True","lastTransitionTime":"2026-01-1#T1#:3#:2#Z"}],"containerStatuses":[{
      "containerID":"containerd://################################################################",
      "restartCount":#,"ready":true,"started":true,"state":{"running":{
      "startedAt":"2026-01-1#T1#:3#:2#Z"}}}],"qosClass":"Burstable"}}
      """
          .getBytes(StandardCharsets.US_ASCII);

  private static final int[] DIGITS =
      IntStream.range(0, MANIFEST.length).filter(i -> MANIFEST[i] == '#').toArray();

  private final SplittableRandom random = new SplittableRandom(1);
  private final ProtoWriter encoded = new ProtoWriter(2 * MANIFEST.length);
  private final int valueBytes;
  private final int[] created;
  private final int[] versions;
  private int revision = 1;

  /// Every key is put once; then keys are put again by chance.
  ///
  /// @param valueBytes at most 1,000
  GeneratedHistory(int keyCount, int valueBytes) {
    this.valueBytes = valueBytes;
    this.created = new int[keyCount];
    this.versions = new int[keyCount];
  }

  long revision() {
    return revision;
  }

  Row nextRow() {
    byte[] value = next().write(encoded.clear()).segment().toArray(ValueLayout.JAVA_BYTE);
    return Row.of(RevisionKey.put(Revision.of(revision)), value);
  }

  PutRequest nextPut() {
    KeyValue row = next();
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFrom(row.key().buffer()))
        .setValue(ByteString.copyFrom(row.value().buffer()))
        .build();
  }

  /// Writes the first puts as a snapshot. {@return its digest}
  Bytes writeSnapshot(Path target, int putCount) throws IOException {
    try (DiskFile file = new LocalDisk().create(target)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      for (EtcdBucket bucket : EtcdBucket.values()) {
        writer.startBucket(bucket.bytes());
        if (bucket == EtcdBucket.KEY) {
          for (int i = 0; i < putCount; i++) {
            Row row = nextRow();
            writer.add(row.key(), row.value());
          }
        } else if (bucket == EtcdBucket.META) {
          writer.add(
              MetaKey.CONSISTENT_INDEX.bytes().segment(),
              MetaRows.encodeNumber(revision).segment());
        }
      }
      return BulkWriter.appendDigest(file, writer.finish());
    }
  }

  private KeyValue next() {
    int number = revision <= created.length ? revision - 1 : random.nextInt(created.length);
    revision++;
    if (versions[number]++ == 0) {
      created[number] = revision;
    }
    byte[] value = Arrays.copyOf(MANIFEST, valueBytes);
    for (int i = 0; i < DIGITS.length && DIGITS[i] < valueBytes; i++) {
      value[DIGITS[i]] = (byte) HexFormat.of().toLowHexDigit(random.nextInt());
    }
    Bytes key = Bytes.ofUtf8("/registry/pods/some-namespace/" + (1_000_000_000 + number));
    return new KeyValue(key, created[number], revision, versions[number], Bytes.of(value), 0);
  }
}
