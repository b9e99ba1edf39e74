package io.fireweed.undo.putback;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.Compare;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.SideBySide;
import io.fireweed.kubernetes.key.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Writes wishes, each only if its key is at the revision that was seen.
///
/// So a transaction whose answer was lost can be sent again: it fails, and its keys are found as
/// they are wanted.
final class Transactions {
  /// A key that comes and goes may be absent at each look, and there at each write.
  private static final int MAX_ATTEMPTS = 10;

  /// A member writes so few keys in about the time of its sync.
  private static final int LEAST_KEYS = 8;

  private final EtcdClient client;
  private final LivingKeys living;
  private final Waves plainWaves = new Waves(LEAST_KEYS);
  private final Waves objectWaves = new Waves(LEAST_KEYS);
  private volatile int operationLimit = LivingKeys.MAX_OPERATIONS;

  Transactions(EtcdClient client, LivingKeys living) {
    this.client = client;
    this.living = living;
  }

  /// {@return why some of them were not written, by key}
  Map<Bytes, Verdict> write(List<Wish> wishes) {
    Map<Bytes, Verdict> missed = new ConcurrentHashMap<>();
    Map<Boolean, List<Wish>> byIsObject =
        wishes.stream().collect(Collectors.partitioningBy(Transactions::mayBeObject));
    writeTogether(byIsObject.getOrDefault(false, List.of()), missed);
    writeSingly(byIsObject.getOrDefault(true, List.of()), missed);
    return missed;
  }

  private static boolean mayBeObject(Wish wish) {
    return wish.findObject().isPresent()
        || (wish.target().isEmpty() && ObjectKey.findLikely(wish.key()).isPresent());
  }

  /// Keys that fit one transaction are not split, so that a few keys come back at one revision.
  private void writeTogether(List<Wish> keys, Map<Bytes, Verdict> missed) {
    if (Batches.transactionsOf(keys).size() == 1) {
      write(keys, 1, missed);
    } else {
      plainWaves.run(keys, wave -> send(Batches.transactionsOf(wave), missed));
    }
  }

  /// Kubernetes takes a revision for one change. A watch that breaks within a revision goes on
  /// behind it, and its controller never learns of the other objects.
  private void writeSingly(List<Wish> objects, Map<Bytes, Verdict> missed) {
    objectWaves.run(objects, wave -> send(wave.stream().map(List::of).toList(), missed));
  }

  private void send(List<List<Wish>> transactions, Map<Bytes, Verdict> missed) {
    List<Boolean> _ =
        SideBySide.calls(
            transactions,
            wishes -> {
              write(wishes, 1, missed);
              return true;
            });
  }

  private void write(List<Wish> wishes, int attempt, Map<Bytes, Verdict> missed) {
    if (wishes.size() > operationLimit) {
      halve(wishes, attempt, missed);
      return;
    }
    try {
      if (wishes.isEmpty() || living.patiently(() -> client.txn(request(wishes))).getSucceeded()) {
        return;
      }
    } catch (RefusedException refused) {
      if (!LivingKeys.isAboutSize(refused)) {
        throw refused;
      }
      if (String.valueOf(refused.getMessage()).contains("too many operations")) {
        operationLimit = Math.max(1, wishes.size() / 2);
      }
      halveOr(Verdict.TOO_LARGE, wishes, attempt, missed);
      return;
    } catch (NotFoundException leaseEnded) {
      halveOr(Verdict.LEASE_ENDED, wishes, attempt, missed);
      return;
    }
    Map<Bytes, KeyValue> rows = living.rowsOf(wishes);
    List<Wish> open = new ArrayList<>();
    for (Wish wish : wishes) {
      Optional<KeyValue> row = Optional.ofNullable(rows.get(wish.key()));
      if (row.map(KeyValue::modRevision).orElse(0L) == wish.seenRevision()
          && attempt < MAX_ATTEMPTS) {
        open.add(wish);
      } else if (!wish.isMetBy(row)) {
        missed.put(wish.key(), Verdict.CHANGED);
      }
    }
    write(open, open.size() < wishes.size() ? attempt : attempt + 1, missed);
  }

  private void halveOr(
      Verdict verdict, List<Wish> wishes, int attempt, Map<Bytes, Verdict> missed) {
    if (wishes.size() == 1) {
      missed.put(wishes.getFirst().key(), verdict);
    } else {
      halve(wishes, attempt, missed);
    }
  }

  private void halve(List<Wish> wishes, int attempt, Map<Bytes, Verdict> missed) {
    write(wishes.subList(0, wishes.size() / 2), attempt, missed);
    write(wishes.subList(wishes.size() / 2, wishes.size()), attempt, missed);
  }

  private static TxnRequest request(List<Wish> wishes) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    for (Wish wish : wishes) {
      ByteString key = LivingKeys.wire(wish.key());
      request
          .addCompareBuilder()
          .setKey(key)
          .setTarget(Compare.CompareTarget.MOD)
          .setResult(Compare.CompareResult.EQUAL)
          .setModRevision(wish.seenRevision());
      RequestOp.Builder operation = request.addSuccessBuilder();
      wish.target()
          .ifPresentOrElse(
              target ->
                  operation
                      .getRequestPutBuilder()
                      .setKey(key)
                      .setValue(LivingKeys.wire(target.value()))
                      .setLease(target.lease()),
              () -> operation.getRequestDeleteRangeBuilder().setKey(key));
    }
    return request.build();
  }
}
