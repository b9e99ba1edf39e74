/// Whether the cluster that runs is the one in the backups, or an old copy or a clone.
@NullMarked
package io.fireweed.it.node.identity;

import org.jspecify.annotations.NullMarked;
