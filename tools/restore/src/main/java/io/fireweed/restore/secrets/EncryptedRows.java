package io.fireweed.restore.secrets;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.LeafPage;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Encryption;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.storage.mvcc.KeyIndex;
import io.fireweed.storage.mvcc.KeyRange;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Walks the encrypted values that are alive at the newest revision of a db, the oldest first.
final class EncryptedRows implements AutoCloseable {
  /// k3s and RKE2 keep their encryption configuration in a key with the first prefix, and always
  /// have one of the next two Secrets. OpenShift keeps its keys in Secrets of the last namespace.
  private static final List<Bytes> SIGNS_OF_KEYS_INSIDE =
      Stream.of(
              "/bootstrap/",
              "/registry/secrets/kube-system/k3s-serving",
              "/registry/secrets/kube-system/rke2-serving",
              "/kubernetes.io/secrets/openshift-config-managed/")
          .map(Bytes::ofUtf8)
          .toList();

  private static final Bytes ROOT = Bytes.ofUtf8(ObjectKey.DEFAULT_ROOT);
  private static final int MAX_RESOURCES = 10_000;

  private final ReadTx tx;
  private final long revision;
  private final boolean hasOnlyLiveRows;
  private final Origin where;
  private final KeyValueView view = new KeyValueView();
  private final Consumer<EncryptedValue> each;
  private final Optional<Map<Bytes, ObjectKey>> plainByResource;
  private boolean hasKeysInside;

  /// Loaded for the first row that matters in a db with history, so that other dbs cost one pass.
  private @Nullable KeyIndex index;

  private EncryptedRows(
      ReadTx tx, Consumer<EncryptedValue> each, Optional<Map<Bytes, ObjectKey>> plainByResource) {
    this.plainByResource = plainByResource;
    this.tx = tx;
    this.each = each;
    this.revision = HashKv.currentRevision(tx);
    this.hasOnlyLiveRows =
        MetaRows.of(tx).finishedCompact().filter(done -> done.main() >= revision).isPresent();
    this.where = new Origin(tx.file() + ": bucket key", 0);
  }

  /// {@return whether the db is of a distribution that keeps the API server's keys inside it}
  ///
  /// @param plainByResource gets one object of each resource that has any which are not encrypted
  static boolean forEach(
      ReadTx tx, Consumer<EncryptedValue> each, Optional<Map<Bytes, ObjectKey>> plainByResource) {
    try (EncryptedRows rows = new EncryptedRows(tx, each, plainByResource)) {
      Optional<Bucket> bucket = tx.findBucket(EtcdBucket.KEY.bytes());
      bucket.ifPresent(all -> all.forEachLeaf(rows::visit));
      return rows.hasKeysInside;
    }
  }

  private void visit(LeafPage page) {
    MemorySegment image = page.bytes();
    for (int i = 0; i < page.count(); i++) {
      // A tombstone has the version 0.
      if (!view.parse(image, page.valueOffset(i), page.valueSize(i)) || view.version() == 0) {
        continue;
      }
      MemorySegment key = view.key();
      for (Bytes sign : SIGNS_OF_KEYS_INSIDE) {
        hasKeysInside |= begins(key, sign) && isAlive(key, page, i);
      }
      if (begins(view.value(), Encryption.MAGIC)) {
        if (isAlive(key, page, i)) {
          EncryptedValue.find(Bytes.of(key), Bytes.of(view.value())).ifPresent(each);
        }
      } else if (plainByResource.isPresent() && begins(key, ROOT)) {
        notePlain(plainByResource.get(), page, i);
      }
    }
  }

  private void notePlain(Map<Bytes, ObjectKey> plain, LeafPage page, int row) {
    Bytes resource = resourceOf(view.key());
    if (!plain.containsKey(resource)
        && plain.size() < MAX_RESOURCES
        && isAlive(view.key(), page, row)
        && Metadata.looksLikeObject(Bytes.of(view.value()))) {
      ObjectKey.find(Bytes.of(view.key())).ifPresent(name -> plain.put(resource, name));
    }
  }

  /// {@return the key up to the end of its resource} Parsing every key would slow a recovery down.
  private static Bytes resourceOf(MemorySegment key) {
    boolean isInGroup = false;
    long end = ROOT.length();
    for (; end < key.byteSize(); end++) {
      byte next = key.get(ValueLayout.JAVA_BYTE, end);
      if (next == '/' && !isInGroup) {
        break;
      }
      isInGroup = next == '.' || (isInGroup && next != '/');
    }
    return Bytes.of(key.asSlice(0, end));
  }

  private static boolean begins(MemorySegment bytes, Bytes prefix) {
    return bytes.byteSize() >= prefix.length()
        && MemorySegment.mismatch(bytes, 0, prefix.length(), prefix.segment(), 0, prefix.length())
            < 0;
  }

  private boolean isAlive(MemorySegment key, LeafPage page, int row) {
    if (hasOnlyLiveRows) {
      return true;
    }
    if (index == null) {
      index = KeyIndex.load(tx, revision, KeyRange.all());
    }
    long ref = index.findLive(key);
    return ref != KeyIndex.NONE
        && RevisionKey.decode(page.key(row), where)
            .revision()
            .equals(new Revision(index.modRevision(ref), index.modSub(ref)));
  }

  @Override
  public void close() {
    if (index != null) {
      index.close();
    }
  }
}
