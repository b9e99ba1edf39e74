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
/// The turn only spares the operator a question. Two open plans are refused in any case.
public final class OpeningTurn {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /// A higher bid that was listed so often is taken for that of a machine which has died. A lower
  /// bid gets twice as long, because its machine may be waiting for such a bid.
  private static final int MAX_LOOKS = 40;

  private final Plans plans;
  private final ObjectStore store;
  private final PlanDefinition wanted;
  private final String member;
  private final String prefix;
  private final String own;
  private final Map<String, Integer> looks = new HashMap<>();
  private boolean hasBid;

  /// The way in which the command waits.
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
    // Cloned machines share an id, and a member that moves has two machines.
    this.own = prefix + Bytes.ofUtf8(member).toHex() + "." + machine;
  }

  /// Opens the plan. {@return it, or the one that another machine opened in its place}
  public Plan open(Pause pause) throws IOException {
    try {
      while (true) {
        List<String> rivals = rivals();
        // A machine withdraws its bid after it has opened the plan, so the plans are read second.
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

  /// {@return the bids of other machines that still count}
  private List<String> rivals() throws IOException {
    List<String> rivals = new ArrayList<>();
    for (ObjectStore.Entry entry : store.list(Plans.FOLDER)) {
      String name = entry.name();
      if (name.startsWith(prefix)
          && !name.equals(own)
          && looks.merge(name, 1, Integer::sum) <= (isLower(name) ? 2 * MAX_LOOKS : MAX_LOOKS)) {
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
