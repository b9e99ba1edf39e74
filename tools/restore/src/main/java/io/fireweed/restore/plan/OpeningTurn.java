package io.fireweed.restore.plan;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Lets only one of several machines open a plan, also on a store without conditional writes.
///
/// Each machine writes a bid, and then lists the bids, so of two machines at least one sees the
/// other. A machine that sees a bid with a lower name withdraws its own. A machine opens the plan
/// once its bid is the only one.
///
/// The bids only save the operator from having to choose between two plans. Safety does not depend
/// on them, because commands refuse to go on while two plans are open.
public final class OpeningTurn {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /// A bid with a higher name is ignored after it was listed this many times, because its machine
  /// has probably died. A bid with a lower name gets twice as long, because its machine may itself
  /// be waiting for a dead machine's bid.
  private static final int MAX_LISTINGS = 40;

  private final Plans plans;
  private final ObjectStore store;
  private final PlanDefinition wanted;
  private final String member;
  private final String prefix;
  private final String own;
  private final Map<String, Integer> listingCounts = new HashMap<>();
  private boolean hasBid;

  /// Waits between two listings of the bids.
  public interface Pause {
    void sleep(Duration length) throws IOException;
  }

  /// @param machine the id of the member's machine
  public OpeningTurn(Plans plans, PlanDefinition wanted, String member, String machine) {
    this.plans = plans;
    this.store = plans.repository().store();
    this.wanted = wanted;
    this.member = member;
    this.prefix = plans.slotPrefix(wanted) + "bid.";
    // The name of a bid needs both parts: cloned machines share a machine id, and a member that
    // moves is on two machines.
    this.own = prefix + Bytes.ofUtf8(member).toHex() + "." + machine;
  }

  /// Opens the wanted plan, unless another machine opens a plan first. Returns the plan that was
  /// opened.
  public Plan open(Pause pause) throws IOException {
    try {
      while (true) {
        List<String> rivals = rivals();
        // The plans must be read after the bids. Otherwise another machine could open its plan and
        // withdraw its bid between the two reads, and this machine would see neither.
        plans.refresh();
        if (plans.nextNumber() > wanted.number()) {
          return plans.all().getLast();
        }
        if (rivals.stream().anyMatch(this::isLower)) {
          withdraw();
          pause.sleep(PAUSE);
        } else if (!hasBid) {
          store.put(own, Bytes.EMPTY);
          hasBid = true;
        } else if (rivals.isEmpty()) {
          return plans.open(wanted, Optional.of(member));
        } else {
          pause.sleep(PAUSE);
        }
      }
    } finally {
      withdraw();
    }
  }

  /// {@return the bids of other machines, except those that seem to be left by a dead machine}
  private List<String> rivals() throws IOException {
    List<String> rivals = new ArrayList<>();
    for (ObjectStore.Entry entry : store.list(Plans.FOLDER)) {
      String name = entry.name();
      if (name.startsWith(prefix)
          && !name.equals(own)
          && listingCounts.merge(name, 1, Integer::sum)
              <= (isLower(name) ? 2 * MAX_LISTINGS : MAX_LISTINGS)) {
        rivals.add(name);
      }
    }
    return rivals;
  }

  private boolean isLower(String bid) {
    return bid.compareTo(own) < 0;
  }

  private void withdraw() throws IOException {
    if (hasBid) {
      hasBid = false;
      try {
        store.delete(own);
      } catch (RefusedException forbidden) {
        // The bid stays, and the other machines stop waiting for it after a while.
      }
    }
  }
}
