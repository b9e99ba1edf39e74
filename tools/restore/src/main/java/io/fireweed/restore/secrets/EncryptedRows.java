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
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Walks the encrypted values that are alive at the newest revision of a db, the oldest first.
final class EncryptedRows implements AutoCloseable {
  /// k3s and RKE2 keep their encryption configuration in a key with the first prefix, and always
  /// have one of the next two Secrets. OpenShift keeps its keys in Secrets of the last namespace.
  private static final List<String> SIGNS_OF_KEYS_INSIDE =
      List.of(
          "/bootstrap/",
          "/registry/secrets/kube-system/k3s-serving",
          "/registry/secrets/kube-system/rke2-serving",
          "/kubernetes.io/secrets/openshift-config-managed/");

  /// The eight bytes with which an encrypted value begins.
  private static final long MAGIC =
      Encryption.MAGIC.segment().get(ValueLayout.JAVA_LONG_UNALIGNED, 0);

  private static final int MAX_RESOURCES = 10_000;
  private static final String DEFINITIONS =
      ObjectKey.DEFAULT_ROOT + "apiextensions.k8s.io/customresourcedefinitions/";
  private static final String SERVICES = ObjectKey.DEFAULT_ROOT + "services/";

  private final ReadTx tx;
  private final long revision;
  private final boolean hasOnlyLiveRows;
  private final Origin where;
  private final KeyValueView view = new KeyValueView();
  private final Consumer<EncryptedValue> each;
  private final Optional<Map<String, ObjectKey>> plainByResource;
  private final Set<Bytes> definitions = new HashSet<>();
  private boolean hasKeysInside;

  /// Loaded for the first row that matters in a db with history, so that other dbs cost one pass.
  private @Nullable KeyIndex index;

  private EncryptedRows(
      ReadTx tx, Consumer<EncryptedValue> each, Optional<Map<String, ObjectKey>> plainByResource) {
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
  /// @param plainByResource gets one object of each served resource that has any plain ones
  static boolean forEach(
      ReadTx tx, Consumer<EncryptedValue> each, Optional<Map<String, ObjectKey>> plainByResource) {
    try (EncryptedRows rows = new EncryptedRows(tx, each, plainByResource)) {
      Optional<Bucket> bucket = tx.findBucket(EtcdBucket.KEY.bytes());
      bucket.ifPresent(all -> all.forEachLeaf(rows::visit));
      plainByResource.ifPresent(plain -> plain.values().removeIf(name -> !rows.isServed(name)));
      return rows.hasKeysInside;
    }
  }

  /// A db may hold leftovers of resources that no API server reads any more, and so never rewrites.
  private boolean isServed(ObjectKey name) {
    return name.isDefinition()
        || name.isApiService()
        || name.findDefinition()
            .map(definition -> definitions.contains(definition.key()))
            .orElse(name.findApiGroup().isPresent());
  }

  private void visit(LeafPage page) {
    for (int i = 0; i < page.count(); i++) {
      // A tombstone has the version 0.
      if (view.parse(page.bytes(), page.valueOffset(i), page.valueSize(i)) && view.version() != 0) {
        take(page, i);
      }
    }
  }

  /// The key is compared as a string of one character for each byte, which is several times faster
  /// than comparing it in the mapped file.
  private void take(LeafPage page, int row) {
    String key = new String(view.key().toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
    if (!hasKeysInside && isSignOfKeysInside(key)) {
      hasKeysInside = isAlive(page, row);
    }
    if (plainByResource.isPresent() && key.startsWith(DEFINITIONS) && isAlive(page, row)) {
      definitions.add(Bytes.of(view.key()));
    }
    if (isEncrypted()) {
      noteEncrypted(page, row);
    } else if (plainByResource.isPresent() && key.startsWith(ObjectKey.DEFAULT_ROOT)) {
      String resource = resourceOf(key);
      if (!plainByResource.get().containsKey(resource)) {
        notePlain(plainByResource.get(), resource, page, row);
      }
    }
  }

  private static boolean isSignOfKeysInside(String key) {
    for (String sign : SIGNS_OF_KEYS_INSIDE) {
      if (key.startsWith(sign)) {
        return true;
      }
    }
    return false;
  }

  private boolean isEncrypted() {
    return view.valueLength() >= Long.BYTES
        && view.value().get(ValueLayout.JAVA_LONG_UNALIGNED, 0) == MAGIC;
  }

  private void noteEncrypted(LeafPage page, int row) {
    if (isAlive(page, row)) {
      EncryptedValue.find(Bytes.of(view.key()), Bytes.of(view.value())).ifPresent(each);
    }
  }

  private void notePlain(Map<String, ObjectKey> plain, String resource, LeafPage page, int row) {
    if (plain.size() < MAX_RESOURCES
        && isAlive(page, row)
        && Metadata.looksLikeObject(Bytes.of(view.value()))) {
      ObjectKey.find(Bytes.of(view.key())).ifPresent(name -> plain.put(resource, name));
    }
  }

  /// {@return the key up to the end of its resource} A part with a dot is the group before it.
  /// Services and Endpoints share a folder. Parsing every key would slow a recovery down.
  private static String resourceOf(String key) {
    int start = (key.startsWith(SERVICES) ? SERVICES : ObjectKey.DEFAULT_ROOT).length();
    int end = key.indexOf('/', start);
    while (end >= 0 && key.indexOf('.', start, end) >= 0) {
      start = end + 1;
      end = key.indexOf('/', start);
    }
    return end < 0 ? key : key.substring(0, end);
  }

  private boolean isAlive(LeafPage page, int row) {
    if (hasOnlyLiveRows) {
      return true;
    }
    if (index == null) {
      index = KeyIndex.load(tx, revision, KeyRange.all());
    }
    long ref = index.findLive(view.key());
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
