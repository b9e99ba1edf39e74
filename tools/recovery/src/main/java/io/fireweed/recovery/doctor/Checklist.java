package io.fireweed.recovery.doctor;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.doctor.Readiness.Item;
import io.fireweed.recovery.doctor.Readiness.Part;
import io.fireweed.recovery.doctor.Readiness.State;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The results that the checks of one [Readiness] have found so far.
final class Checklist {
  private final List<Item> items = new ArrayList<>();

  interface Try {
    void run() throws IOException;
  }

  /// Runs a check, and records an exception as a failed result.
  void attempt(Part part, Try work) throws InterruptedIOException {
    try {
      work.run();
    } catch (Fault fault) {
      String message = FailureText.of(fault);
      // The check may have listed the same problem before it threw. The exception is kept instead,
      // because it has the better hint.
      items.removeIf(item -> item.part() == part && item.message().equals(message));
      items.add(new Item(part, State.FAILED, fault.code(), message, fault.hint()));
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (IOException failure) {
      add(
          part,
          State.FAILED,
          Finding.of(failure, Code.CHECK_SKIPPED, "run this as root, as a recovery does"));
    }
  }

  void ok(Part part, String message) {
    items.add(Item.ok(part, message));
  }

  void add(Part part, State state, Finding flaw) {
    items.add(
        new Item(
            part,
            state,
            Optional.of(flaw.code()),
            flaw.message(),
            Optional.of(flaw.hint()).filter(hint -> !hint.isEmpty())));
  }

  void addUnlessListed(Item item) {
    if (!isListed(item.message())) {
      items.add(item);
    }
  }

  void warnUnlessListed(Part part, Finding warning) {
    if (!isListed(warning.message())) {
      add(part, State.WARNING, warning);
    }
  }

  private boolean isListed(String message) {
    return items.stream().anyMatch(item -> item.message().equals(message));
  }

  void addAll(List<Item> more) {
    items.addAll(more);
  }

  boolean has(Part part) {
    return items.stream().anyMatch(item -> item.part() == part);
  }

  boolean hasFailed(Part part) {
    return items.stream().anyMatch(item -> item.part() == part && item.state() == State.FAILED);
  }

  List<Item> sorted() {
    return items.stream().sorted(Comparator.comparing(Item::part)).toList();
  }
}
