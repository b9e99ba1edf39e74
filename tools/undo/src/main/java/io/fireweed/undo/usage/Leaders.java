package io.fireweed.undo.usage;

import java.util.List;

/// The keys or groups that hold most, and those that write most, each in descending order.
public record Leaders(List<Share> largest, List<Share> busiest) {
  public Leaders {
    largest = List.copyOf(largest);
    busiest = List.copyOf(busiest);
  }
}
