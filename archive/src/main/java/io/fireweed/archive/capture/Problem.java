package io.fireweed.archive.capture;

/// What an operator must act on, although all was saved.
///
/// @param hint what to do about it
public record Problem(String text, String hint) {
  private static final String OF_MEMBER =
      "a member may be corrupt; compare them with: etcdctl endpoint hashkv --endpoints ";

  /// {@return whether it is one that only a witness or a snapshot finds}
  public boolean isOfMember() {
    return hint.startsWith(OF_MEMBER);
  }

  /// {@return that a member's data is not what it should be}
  static Problem ofMember(String text, LiveCluster cluster) {
    return new Problem(text, OF_MEMBER + AnsweringMember.endpoints(cluster.voters()));
  }
}
