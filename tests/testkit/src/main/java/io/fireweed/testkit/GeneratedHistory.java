package io.fireweed.testkit;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.format.schema.KeyValue;
import java.util.SplittableRandom;

/// The same puts in every run, one a revision: the source of generated snapshots, logs,
/// repositories and load.
///
/// Every key is put once, and then keys are put again by chance. In Kubernetes a few objects, such
/// as those of nodes, get most of the updates. So four in five go to a hundredth of its keys.
public final class GeneratedHistory {
  /// So many puts of [GeneratedObjects#KUBERNETES] fill a megabyte of a db.
  public static final int PUTS_PER_MEGABYTE = 320;

  private final SplittableRandom random = new SplittableRandom(1);
  private final GeneratedObjects objects;
  private final int[] created;
  private final int[] versions;
  private int revision = 1;

  /// Begins a history of [GeneratedObjects#KUBERNETES].
  public GeneratedHistory(int keyCount) {
    this(keyCount, GeneratedObjects.KUBERNETES);
  }

  public GeneratedHistory(int keyCount, GeneratedObjects objects) {
    this.objects = objects;
    this.created = new int[keyCount];
    this.versions = new int[keyCount];
  }

  /// {@return the revision of the last put}
  public long revision() {
    return revision;
  }

  /// {@return the next put, as etcd stores it}
  public KeyValue next() {
    int number = revision <= created.length ? revision - 1 : chooseUpdated();
    revision++;
    if (versions[number]++ == 0) {
      created[number] = revision;
    }
    return new KeyValue(
        objects.key(number),
        created[number],
        revision,
        versions[number],
        objects.value(number, random),
        0);
  }

  /// {@return the next put, as a client sends it}
  public PutRequest nextPut() {
    KeyValue row = next();
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFrom(row.key().buffer()))
        .setValue(ByteString.copyFrom(row.value().buffer()))
        .build();
  }

  private int chooseUpdated() {
    boolean isBusy = objects == GeneratedObjects.KUBERNETES && random.nextInt(5) > 0;
    return random.nextInt(isBusy ? Math.ceilDiv(created.length, 100) : created.length);
  }
}
