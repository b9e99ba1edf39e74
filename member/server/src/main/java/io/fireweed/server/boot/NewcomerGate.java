package io.fireweed.server.boot;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.ElectionMessage.VoteRequest;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.AppendAccepted;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.peer.Inbox;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stands before a member whose log holds the founding of its cluster and nothing else, until it is
/// known to be new.
///
/// It may have lost its directory. Its neighbours would have said so when it began, but where all
/// machines start at once they were not there yet. Then a candidate with more entries asks for a
/// vote that this member may have promised away, or a leader sends what comes after them: from then
/// on nothing that tells of more than the founding is let in before the cluster was asked whether
/// it knows this member from before.
final class NewcomerGate implements Inbox {
  /// Asks the cluster of a member that sent something.
  @FunctionalInterface
  interface Question {
    /// @throws RefusedException if it knows this member from before
    /// @throws IOException if nobody answers who could know
    void ask(long sender) throws IOException, InterruptedException;
  }

  private enum Standing {
    UNKNOWN,
    ASKING,
    NEW
  }

  private static final Logger LOG = LoggerFactory.getLogger(NewcomerGate.class);

  private final Inbox member;
  private final long founded;
  private final Question question;
  private final AtomicReference<Standing> standing = new AtomicReference<>(Standing.UNKNOWN);
  private final BooleanSupplier leads;
  private final BiConsumer<Long, RefusedException> ending;

  /// @param founded index of the last entry of the founding
  /// @param leads whether this member leads now
  /// @param ending told whose message showed that the member must not take part
  NewcomerGate(
      Inbox member,
      long founded,
      Question question,
      BooleanSupplier leads,
      BiConsumer<Long, RefusedException> ending) {
    this.member = member;
    this.founded = founded;
    this.question = question;
    this.leads = leads;
    this.ending = ending;
  }

  @Override
  public void receive(PeerMessage message) {
    if (standing.get() == Standing.NEW || isHarmless(message)) {
      member.receive(message);
    } else {
      question(message.from());
    }
  }

  /// Whoever sent what is not let in sends it again, or asks what has come of it.
  private void question(long sender) {
    if (standing.compareAndSet(Standing.UNKNOWN, Standing.ASKING)) {
      Thread.ofVirtual().name("newcomer").start(() -> ask(sender));
    }
  }

  private boolean isHarmless(PeerMessage message) {
    return switch (message) {
      case VoteRequest request -> request.lastIndex() <= founded;
      case Heartbeat heartbeat -> heartbeat.commit() <= founded;
      case Append append -> {
        if (append.prevIndex() > founded) {
          yield false;
        }
        tookPart();
        yield true;
      }
      case AppendAccepted _ -> {
        if (leads.getAsBoolean()) { // Else it answers a life before this one.
          tookPart();
        }
        yield true;
      }
      default -> true;
    };
  }

  /// A leader that begins with the founding itself leads a new cluster, this member too: whoever
  /// asks later finds it known, and rightly so.
  private void tookPart() {
    standing.compareAndSet(Standing.UNKNOWN, Standing.NEW);
  }

  private void ask(long sender) {
    Standing told = Standing.UNKNOWN; // The next message asks again.
    try {
      question.ask(sender);
      told = Standing.NEW;
    } catch (RefusedException known) {
      told = Standing.ASKING;
      ending.accept(sender, known);
    } catch (IOException silent) {
      LOG.atWarn()
          .addKeyValue("error", String.valueOf(silent.getMessage()))
          .log("cannot take part yet: nobody says whether this member is new");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      standing.set(told);
    }
  }

  @Override
  public void receive(InstallSnapshot message) {
    if (standing.get() == Standing.NEW) {
      member.receive(message);
    } else {
      question(message.from());
    }
  }

  @Override
  public void unreachable(long other) {
    member.unreachable(other);
  }

  @Override
  public void snapshotEnded(InstallSnapshot message, SnapshotOutcome outcome) {
    member.snapshotEnded(message, outcome);
  }

  @Override
  public void removed(long teller) {
    member.removed(teller);
  }

  @Override
  public void claimedBy(ClusterId cluster) {
    member.claimedBy(cluster);
  }
}
