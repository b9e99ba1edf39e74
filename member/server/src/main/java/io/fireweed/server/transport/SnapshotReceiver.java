package io.fireweed.server.transport;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Origin;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.raft.wire.MessageCodec;
import io.fireweed.server.metrics.NetworkMetrics;
import io.fireweed.server.peer.Inbox;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes snapshots from leaders, one at a time; [SnapshotSender] shows the layout of the body.
///
/// That of a later leader ends the one of an earlier leader, which may go on sending for a long
/// time after it was replaced.
final class SnapshotReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

  /// Of the message in front of the db, which holds the members as JSON.
  private static final int MAX_MESSAGE_BYTES = 64 << 20;

  private static final long HANDOVER_MILLIS = 3_000;

  private record Receipt(long term, Connection connection) {}

  private final PeerTransport transport;
  private @Nullable Receipt current;

  SnapshotReceiver(PeerTransport transport) {
    this.transport = transport;
  }

  void take(PeerExchange exchange) throws IOException {
    exchange.beLast();
    InstallSnapshot message;
    try {
      PeerMessage first = readMessage(exchange);
      if (!(first instanceof InstallSnapshot found)) {
        LOG.atWarn()
            .addKeyValue("message-type", first.type().label())
            .log("unexpected Raft message type");
        exchange.refuse(400, "wrong raft message type");
        return;
      }
      message = found;
    } catch (IOException | Fault e) {
      exchange.refuse(400, "failed to decode raft message (" + Words.of(e) + ")");
      return;
    }
    Optional<Inbox> inbox = transport.inbox();
    boolean isOurs = message.to() == transport.options().member().value();
    if (inbox.isEmpty() || !isOurs || transport.wasRemoved(message.from())) {
      exchange.refuse(
          500,
          "failed to process raft message (%s)"
              .formatted(
                  isOurs && inbox.isPresent()
                      ? "cannot process message from removed member"
                      : "it is not for this member"));
      return;
    }
    Receipt receipt = new Receipt(message.term(), exchange.connection());
    if (!begin(receipt)) {
      exchange.refuse(500, "failed to save KV snapshot (another one is being received)");
      return;
    }
    Optional<String> failure;
    try {
      failure = receive(exchange, message, inbox.get());
    } finally {
      end(receipt);
    }
    // Only now: whoever has the answer may send the next one at once.
    if (failure.isPresent()) {
      exchange.refuse(500, "failed to save KV snapshot (" + failure.get() + ")");
    } else {
      exchange.answer(204, Map.of(), new byte[0]);
    }
  }

  private static PeerMessage readMessage(PeerExchange exchange) throws IOException {
    byte[] bytes = new FrameInput(exchange.body()).readBytes("raft message", MAX_MESSAGE_BYTES);
    return MessageCodec.decode(MemorySegment.ofArray(bytes), new Origin("raft message", 0));
  }

  private synchronized boolean begin(Receipt next) {
    Receipt before = current;
    if (before != null && before.term() < next.term()) {
      before.connection().close();
      long until = System.nanoTime() + HANDOVER_MILLIS * 1_000_000;
      while (current != null && until - System.nanoTime() > 0) {
        try {
          wait(10);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return false;
        }
      }
    }
    if (current != null) {
      return false;
    }
    current = next;
    return true;
  }

  private synchronized void end(Receipt receipt) {
    if (receipt.equals(current)) {
      current = null;
      notifyAll();
    }
  }

  /// {@return why the db was not saved, if it was not}
  private Optional<String> receive(PeerExchange exchange, InstallSnapshot message, Inbox inbox) {
    NetworkMetrics metrics = transport.metrics();
    String from = new MemberId(message.from()).toString();
    long index = message.snapshot().index();
    long began = System.nanoTime();
    metrics.snapshotReceiptsInflight().with(from).add(1);
    LOG.atInfo()
        .addKeyValue("local-member-id", transport.options().member())
        .addKeyValue("remote-snapshot-sender-id", from)
        .addKeyValue("incoming-snapshot-index", index)
        .log("receiving database snapshot");
    long size;
    try {
      size = transport.dbs().save(index, exchange.body());
    } catch (IOException | Fault e) {
      metrics.snapshotReceiptFailures().with(from).increment();
      LOG.atWarn()
          .addKeyValue("remote-snapshot-sender-id", from)
          .addKeyValue("incoming-snapshot-index", index)
          .addKeyValue("error", Words.of(e))
          .log("failed to save incoming database snapshot");
      String kept = e instanceof CorruptException ? "it is damaged: " : "";
      return Optional.of(kept + Words.of(e));
    } finally {
      metrics.snapshotReceiptsInflight().with(from).add(-1);
    }
    metrics.peerReceived().with(from).add(size);
    inbox.receive(message);
    metrics.snapshotReceipts().with(from).increment();
    metrics.snapshotReceiptSeconds().with(from).observeSince(began);
    LOG.atInfo()
        .addKeyValue("local-member-id", transport.options().member())
        .addKeyValue("remote-snapshot-sender-id", from)
        .addKeyValue("incoming-snapshot-index", index)
        .log("received and saved database snapshot");
    return Optional.empty();
  }
}
