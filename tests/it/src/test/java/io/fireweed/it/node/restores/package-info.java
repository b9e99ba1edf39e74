/// Clusters that are restored without a recovery plan.
@NullMarked
package io.fireweed.it.node.restores;

import org.jspecify.annotations.NullMarked;
