/// Writes that only another repository, plan or directory shows, and sources that are unreadable.
@NullMarked
package io.fireweed.it.node.evidence;

import org.jspecify.annotations.NullMarked;
