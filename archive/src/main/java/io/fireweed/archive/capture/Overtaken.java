package io.fireweed.archive.capture;

/// A watch cannot give the next revision, or not for certain whole: a snapshot has to.
final class Overtaken extends RuntimeException {
  private static final long serialVersionUID = 1;

  Overtaken(String cause) {
    super(cause);
  }

  static Overtaken by(long compactRevision, long savedRevision) {
    return new Overtaken(
        "a compaction at revision "
            + compactRevision
            + " overtook the last saved revision "
            + savedRevision);
  }

  String told() {
    return String.valueOf(getMessage());
  }
}
