package io.fireweed.undo.revert;

import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.rows.Row;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.PastEvents;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.cipher.Decryption;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.undo.changes.ChangeFilter;
import io.fireweed.undo.changes.UnsavedRows;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/// Reads from the cluster the writes that are too new for the backups.
///
/// @param needsEarlierValues which cost the member a read for each write
public record LiveHistory(EtcdClient client, Decryption decryption, boolean needsEarlierValues) {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /// Hands over the selected writes for as long as `goesOn` says so.
  ///
  /// @return false if they are compacted, the user may not read all keys, or nobody answers
  boolean read(Span revisions, ChangeFilter filter, Predicate<LiveWrite> goesOn) {
    return new PastEvents(client, needsEarlierValues, PATIENCE)
        .read(
            revisions.first(),
            revisions.last(),
            event -> findSelected(event, filter).filter(goesOn.negate()).isEmpty());
  }

  /// {@return the rows up to the cluster's revision at the time of the reading}
  public static UnsavedRows unsavedRows(EtcdClient client) {
    return (savedRevision, goesOn) ->
        new PastEvents(client, /* needsEarlierValues= */ false, PATIENCE)
            .read(
                savedRevision + 1,
                client.header().getRevision(),
                event -> goesOn.test(Row.of(event, Revision.of(event.getKv().getModRevision()))));
  }

  private Optional<LiveWrite> findSelected(Event event, ChangeFilter filter) {
    Bytes key = Bytes.of(event.getKv().getKey().toByteArray());
    Bytes before = Bytes.of(event.getPrevKv().getValue().toByteArray());
    Bytes after = Bytes.of(event.getKv().getValue().toByteArray());
    Bytes value = after.isEmpty() ? before : after;
    Optional<ObjectKey> object =
        Metadata.findKey(key, value).filter(_ -> Metadata.looksLikeObject(value));
    if (!filter.selects(key, object)) {
      return Optional.empty();
    }
    return Optional.of(
        new LiveWrite(
            event.getKv().getModRevision(),
            key,
            object,
            decryption.findClear(key, before).orElse(before),
            decryption.findClear(key, after).orElse(after),
            event.getKv().getLease() != 0 || event.getPrevKv().getLease() != 0));
  }
}
