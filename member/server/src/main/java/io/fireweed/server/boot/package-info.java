/// From settings and a directory to a running member.
///
/// | found | what happens |
/// |---|---|
/// | nothing, and no list of members | [Discovery] finds one first |
/// | nothing, for a new cluster | [Founding]: a log whose first entries are the members |
/// | nothing, for one that is there | [Joining]: an empty log, which the leader fills |
/// | nothing, but the others know this member | refused: it has forgotten its votes |
/// | a log, with or without a db | [Resumption]: the db takes up the log where it ends |
/// | a db that a leader has sent | it takes the place of the member's own, if it has not yet |
/// | a db without its log | refused: without the log nobody knows what was acknowledged |
/// | a db that is ahead of its log | refused if nobody else could bring back what is missing |
/// | a db older than the log's beginning | refused |
/// | `--force-new-cluster` | [ForcedCluster] keeps the log and removes the [OldMembers] |
///
/// [RunningMember] is the door: it opens all parts in order, and closes them in the other. Ports
/// come first, so that who finds one taken leaves no trace; they answer when there is a member.
///
/// Nothing here repairs by guessing: what is refused names the command that salvages it.
@NullMarked
package io.fireweed.server.boot;

import org.jspecify.annotations.NullMarked;
