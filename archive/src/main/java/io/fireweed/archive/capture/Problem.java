package io.fireweed.archive.capture;

/// What an operator must act on, although all was saved.
///
/// @param hint what to do about it
public record Problem(String text, String hint) {
  /// {@return that a member's data is not what it should be}
  static Problem ofMember(String text, LiveCluster cluster) {
    return new Problem(
        text,
        "a member may be corrupt; compare them with: etcdctl endpoint hashkv --endpoints "
            + AnsweringMember.endpoints(cluster.voters()));
  }
}
