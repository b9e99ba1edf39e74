package io.fireweed.it.failure;

import io.fireweed.it.cluster.Kind;
import java.util.List;

/// Who the members are.
enum Mix {
  OURS("ours", Kind.OURS, Kind.OURS),
  WITH_3_5("3.5+ours", Kind.GO_3_5, Kind.OURS),
  WITH_3_4("3.4+ours", Kind.GO_3_4, Kind.OURS),
  /// To compare times with.
  GO("3.5", Kind.GO_3_5, Kind.GO_3_5);

  private final String label;
  private final List<Kind> inTurn;

  Mix(String label, Kind first, Kind second) {
    this.label = label;
    this.inTurn = List.of(first, second);
  }

  String label() {
    return label;
  }

  /// {@return the kind of a member, counted from 0}
  Kind kind(int member) {
    return inTurn.get(member % 2);
  }
}
