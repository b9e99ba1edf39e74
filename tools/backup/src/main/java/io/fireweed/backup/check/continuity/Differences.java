package io.fireweed.backup.check.continuity;

import io.fireweed.archive.object.Head;

/// The words for how a running cluster differs from a head. A backup run has its own words, in the
/// past tense, because it stores them in the record of a new history.
final class Differences {
  static final String USERS_GONE = "changes of users or roles are gone";

  private Differences() {}

  static String atLastRevision(Head head) {
    return "revision " + head.revision() + " reads differently";
  }

  static String inRecentRevisions(Head head) {
    return "the revisions before " + head.revision() + " read differently";
  }

  static String inLiveKeys(Head head) {
    return "it has other keys or values at revision " + head.revision();
  }
}
