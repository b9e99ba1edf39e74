/// What `etcdctl defrag` and the agent's maintenance share: the calls of a [CarefulDefrag], and the
/// [DefragRule] that decides by a member's [DbSizes].
@NullMarked
package io.fireweed.client.defrag;

import org.jspecify.annotations.NullMarked;
