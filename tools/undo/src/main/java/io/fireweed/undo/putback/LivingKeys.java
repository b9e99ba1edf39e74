package io.fireweed.undo.putback;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.ResponseOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.host.SideBySide;
import io.fireweed.kubernetes.revival.Keyspace;
import io.fireweed.storage.mvcc.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/// Reads the living cluster, linearizably.
final class LivingKeys implements Keyspace {
  /// etcd's usual limit; a cluster with a lower one is asked in halves.
  static final int MAX_OPERATIONS = 128;

  private static final int MAX_PAGE_KEYS = 8192;
  private static final int PAGE_BYTES = 2 << 20;
  private static final int MAX_LEASES = 100_000;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final EtcdClient client;
  private final Map<Long, Boolean> leases = new HashMap<>();
  private final Waves waves = new Waves(MAX_OPERATIONS);
  private volatile int operationLimit = MAX_OPERATIONS;
  private volatile boolean hasAnswered;

  LivingKeys(EtcdClient client) {
    this.client = client;
  }

  /// {@return the cluster's id and revision}
  ResponseHeader header() {
    return patiently(client::header);
  }

  List<Long> memberIds() {
    return patiently(client::members).stream().map(Member::getID).toList();
  }

  /// {@return whether a lease exists, as it was when this was first asked}
  boolean hasLease(long id) {
    if (leases.size() > MAX_LEASES) {
      leases.clear();
    }
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    return id == 0
        || leases.computeIfAbsent(
            id, _ -> patiently(() -> client.ask(Rpc.LEASE_TIME_TO_LIVE, request)).getTTL() >= 0);
  }

  @Override
  public void find(List<Bytes> keys, Consumer<KeyValue> found) {
    findAt(0, keys, found);
  }

  /// @param revision 0 for the newest
  /// @throws NotFoundException if that is compacted
  void findAt(long revision, List<Bytes> keys, Consumer<KeyValue> found) {
    readAll(RangeRequest.newBuilder().setRevision(revision).build(), keys, found);
  }

  /// @param form a request that lacks only its key
  private void readAll(RangeRequest form, List<Bytes> keys, Consumer<KeyValue> found) {
    waves.run(
        keys,
        wave ->
            SideBySide.calls(transactionsOf(wave), some -> read(form, some))
                .forEach(rows -> rows.forEach(found)));
  }

  private List<List<Bytes>> transactionsOf(List<Bytes> keys) {
    return keys.stream().gather(Gatherers.windowFixed(operationLimit)).toList();
  }

  private List<KeyValue> read(RangeRequest form, List<Bytes> keys) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    keys.forEach(
        key -> request.addSuccessBuilder().setRequestRange(form.toBuilder().setKey(wire(key))));
    List<KeyValue> rows = new ArrayList<>();
    try {
      for (ResponseOp answer : patiently(() -> client.txn(request.build())).getResponsesList()) {
        answer.getResponseRange().getKvsList().forEach(kv -> rows.add(row(kv)));
      }
    } catch (RefusedException refused) {
      if (keys.size() == 1 || !isAboutSize(refused)) {
        throw refused;
      }
      operationLimit = Math.min(operationLimit, keys.size() / 2);
      transactionsOf(keys).forEach(some -> rows.addAll(read(form, some)));
    }
    return rows;
  }

  /// {@return the living rows of some wishes, by key}
  Map<Bytes, KeyValue> rowsOf(List<Wish> wishes) {
    Map<Bytes, KeyValue> rows = new HashMap<>();
    find(wishes.stream().map(Wish::key).toList(), row -> rows.put(row.key(), row));
    return rows;
  }

  /// Hands over the wishes in parts, each with its living rows by key. A wish does not tell how
  /// large its living row is, so a part has no more rows than one transaction.
  void forEachPart(List<Wish> wishes, BiConsumer<List<Wish>, Map<Bytes, KeyValue>> each) {
    Set<Bytes> present = new HashSet<>();
    readAll(
        RangeRequest.newBuilder().setKeysOnly(true).build(),
        wishes.stream().map(Wish::key).toList(),
        row -> present.add(row.key()));
    List<Wish> withRows = new ArrayList<>();
    int begin = 0;
    for (int end = 1; end <= wishes.size(); end++) {
      if (present.contains(wishes.get(end - 1).key())) {
        withRows.add(wishes.get(end - 1));
      }
      if (withRows.size() == MAX_OPERATIONS || end == wishes.size()) {
        each.accept(wishes.subList(begin, end), rowsOf(withRows));
        withRows.clear();
        begin = end;
      }
    }
  }

  @Override
  public void scan(Bytes prefix, Predicate<KeyValue> goesOn) {
    scan(RangeRequest.newBuilder(), prefix, goesOn);
  }

  /// The same without values.
  ///
  /// @param revision 0 for the newest
  void scanKeys(long revision, Bytes prefix, Predicate<KeyValue> goesOn) {
    scan(RangeRequest.newBuilder().setKeysOnly(true).setRevision(revision), prefix, goesOn);
  }

  private void scan(RangeRequest.Builder request, Bytes prefix, Predicate<KeyValue> goesOn) {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    request
        .setKey(prefix.isEmpty() ? zero : wire(prefix))
        .setRangeEnd(
            KeyRange.ofPrefix(prefix) instanceof KeyRange.HalfOpen(_, Bytes end) ? wire(end) : zero)
        .setLimit(16);
    while (true) {
      RangeResponse page = patiently(() -> client.range(request.build()));
      if (!page.getKvsList().stream().map(LivingKeys::row).allMatch(goesOn)
          || !page.getMore()
          || page.getKvsCount() == 0) {
        return;
      }
      long limit = request.getLimit();
      request
          .setKey(page.getKvsList().getLast().getKey().concat(zero))
          .setLimit(
              Math.clamp(
                  page.getSerializedSize() < PAGE_BYTES ? limit * 2 : limit / 2, 1, MAX_PAGE_KEYS));
    }
  }

  /// Rides out an election or a restart, once the cluster has answered at all.
  <T> T patiently(Supplier<T> call) {
    Retry retry = Retry.doubling(Duration.ofMillis(100), Duration.ofSeconds(2)).within(PATIENCE);
    while (true) {
      try {
        T answer = call.get();
        hasAnswered = true;
        return answer;
      } catch (UnavailableException | RefusedException failure) {
        boolean isPassing =
            failure instanceof UnavailableException || says(failure, "too many requests");
        if (!isPassing || !hasAnswered || !retry.again()) {
          throw failure;
        }
      }
    }
  }

  static boolean isAboutSize(RefusedException refused) {
    return says(refused, "too many operations")
        || says(refused, "request is too large")
        || says(refused, "larger than max")
        || says(refused, "exceeds maximum size");
  }

  private static boolean says(Fault fault, String words) {
    return String.valueOf(fault.getMessage()).contains(words);
  }

  static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.buffer());
  }

  private static KeyValue row(io.fireweed.api.rpc.mvcc.KeyValue kv) {
    return new KeyValue(
        Bytes.of(kv.getKey().toByteArray()),
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.getVersion(),
        Bytes.of(kv.getValue().toByteArray()),
        kv.getLease());
  }
}
