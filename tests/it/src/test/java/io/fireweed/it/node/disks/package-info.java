/// What a recovery takes from the data directories that survived.
@NullMarked
package io.fireweed.it.node.disks;

import org.jspecify.annotations.NullMarked;
