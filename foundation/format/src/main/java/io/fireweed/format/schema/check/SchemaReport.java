package io.fireweed.format.schema.check;

import java.util.List;
import java.util.Optional;

/// What [SchemaCheck] found.
///
/// @param findings the first of them, at most [SchemaCheck#MAX_FINDINGS], errors before the rest
/// @param errorCount how many errors there are in all
/// @param warningCount how many warnings there are in all
/// @param noteCount how many notes there are in all
/// @param unknownEncoding present if a newer release of etcd may explain the errors
public record SchemaReport(
    List<SchemaFinding> findings,
    long errorCount,
    long warningCount,
    long noteCount,
    Optional<UnknownEncoding> unknownEncoding) {
  public SchemaReport {
    findings = List.copyOf(findings);
  }

  /// {@return whether there is no error; warnings and notes may be there}
  public boolean isSound() {
    return errorCount == 0;
  }
}
