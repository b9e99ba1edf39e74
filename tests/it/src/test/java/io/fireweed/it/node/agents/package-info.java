/// Recoveries and changes of members while agents go on with their backups.
@NullMarked
package io.fireweed.it.node.agents;

import org.jspecify.annotations.NullMarked;
