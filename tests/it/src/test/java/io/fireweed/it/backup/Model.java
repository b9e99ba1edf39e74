package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.Compare;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/// The only writer of a site. It works out each revision's keys from what was acknowledged.
///
/// Every write is one that cannot happen twice, so it is repeated until a member answers.
final class Model implements AutoCloseable {
  private static final String COUNTER = "counter";
  private static final int KEYS = 40;

  /// Written once. A cluster that replaces every key behind a compaction is taken for a wiped one.
  private static final String LASTING = "lasting";

  private final List<Client> clients;
  private final NavigableMap<Long, Map<Bytes, KeyValue>> states =
      new ConcurrentSkipListMap<>(Map.of(1L, Map.of()));
  private final List<Long> leases = new ArrayList<>();
  private long lastLease;
  private int turn;
  private volatile long compacted = 1;

  Model(Site site) {
    clients =
        site.members().stream()
            .map(member -> member.connect().patientFor(Duration.ofSeconds(1)))
            .toList();
  }

  long revision() {
    return states.lastKey();
  }

  /// {@return the revision below which the cluster may have forgotten}
  long compacted() {
    return compacted;
  }

  Map<Bytes, KeyValue> at(long revision) {
    return states.get(revision);
  }

  void require(DbContents restored, long revision) {
    assertThat(restored.revision()).isEqualTo(revision);
    assertThat(restored.keys()).isEqualTo(at(revision));
    assertThat(restored.keys().values())
        .allMatch(key -> key.lease() == 0 || restored.leases().containsKey(key.lease()));
  }

  static long secondsOf(long lease) {
    return 100_000 + lease;
  }

  /// {@return the leases that were granted since the last restore, and not revoked}
  synchronized List<Long> leases() {
    return List.copyOf(leases);
  }

  /// Goes on from an earlier revision, to which a restore gave a new number.
  synchronized void rewind(long revision, long renumbered) {
    states.tailMap(revision, false).clear();
    states.put(renumbered, at(revision));
    compacted = renumbered;
    leases.clear();
  }

  synchronized void compact(int revisionsBack) {
    if (revision() - revisionsBack > compacted) {
      compacted = revision() - revisionsBack;
      insist(
          Status.Code.OUT_OF_RANGE,
          client ->
              client.call(
                  KVGrpc.getCompactMethod(),
                  CompactionRequest.newBuilder().setRevision(compacted).build()));
    }
  }

  synchronized void write(Random random) {
    Map<Bytes, KeyValue> next = new TreeMap<>(at(revision()));
    String key = "key/" + random.nextInt(KEYS);
    int draw = random.nextInt(10);
    if (draw == 0 && leases.size() < 4) {
      leases.add(++lastLease);
      insist(
          Status.Code.FAILED_PRECONDITION, client -> client.grant(lastLease, secondsOf(lastLease)));
    } else if (draw == 0) {
      long lease = leases.remove(random.nextInt(leases.size()));
      insist(Status.Code.NOT_FOUND, client -> client.revoke(lease));
      if (next.values().removeIf(value -> value.lease() == lease)) {
        states.put(revision() + 1, next);
      }
    } else if (draw < 4 && next.containsKey(Bytes.ofUtf8(key))) {
      next.keySet().removeIf(one -> one.startsWith(Bytes.ofUtf8(key)));
      commit(key, Ask.txn().addSuccess(Ask.op(Ask.deletePrefix(key))), next);
    } else {
      change(random);
    }
  }

  /// Makes one revision of puts and deletions, unlike any other.
  synchronized void change(Random random) {
    Map<Bytes, KeyValue> next = new TreeMap<>(at(revision()));
    TxnRequest.Builder txn = Ask.txn();
    for (int number : random.ints(random.nextInt(8), 0, KEYS).distinct().toArray()) {
      String key = "key/" + number;
      if (random.nextInt(4) == 0) {
        next.remove(Bytes.ofUtf8(key));
        txn.addSuccess(Ask.op(Ask.delete(key)));
      } else {
        long lease =
            leases.isEmpty() || random.nextBoolean()
                ? 0
                : leases.get(random.nextInt(leases.size()));
        txn.addSuccess(
            put(key, Long.toHexString(random.nextLong()).repeat(random.nextInt(9)), lease, next));
      }
    }
    if (!next.containsKey(Bytes.ofUtf8(LASTING))) {
      txn.addSuccess(put(LASTING, "", 0, next));
    }
    commit(COUNTER, txn.addSuccess(put(COUNTER, Long.toString(random.nextLong()), 0, next)), next);
  }

  private RequestOp put(String key, String value, long lease, Map<Bytes, KeyValue> next) {
    long revision = revision() + 1;
    next.compute(
        Bytes.ofUtf8(key),
        (name, old) ->
            new KeyValue(
                name,
                old == null ? revision : old.createRevision(),
                revision,
                old == null ? 1 : old.version() + 1,
                Bytes.ofUtf8(value),
                lease));
    return Ask.op(Ask.put(key, value).setLease(lease));
  }

  private void commit(String guard, TxnRequest.Builder txn, Map<Bytes, KeyValue> next) {
    KeyValue old = at(revision()).get(Bytes.ofUtf8(guard));
    txn.addCompare(
        Ask.compare(guard, Compare.CompareTarget.MOD, Compare.CompareResult.EQUAL)
            .setModRevision(old == null ? 0 : old.modRevision()));
    insist(
        Status.Code.OK,
        client -> assertThat(client.txn(txn).getHeader().getRevision()).isEqualTo(revision() + 1));
    states.put(revision() + 1, next);
  }

  /// @param done the refusal which says that an earlier try has done it
  private void insist(Status.Code done, Consumer<Client> write) {
    Eventually.within(
        Member.PATIENCE,
        () -> "a write after revision " + revision(),
        () -> {
          Client client = clients.get(turn % clients.size());
          try {
            write.accept(client);
          } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != done) {
              client.hurry();
              turn++;
              throw failure;
            }
          }
          return true;
        });
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
