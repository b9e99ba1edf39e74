package io.fireweed.archive.timeline;

import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.catalog.Windows;
import io.fireweed.format.wire.Bytes;

/// Revisions of which no backup can give all rows.
public record Gap(Span span, Windows.Kind kind, String cause) {
  /// {@return whether they should be there}
  public boolean isLoss() {
    return kind != Windows.Kind.EXPIRED;
  }

  public String told() {
    return "the changes of "
        + (span.first() == span.last() ? "revision " : "the revisions ")
        + span
        + ": "
        + Bytes.ofUtf8(cause);
  }
}
