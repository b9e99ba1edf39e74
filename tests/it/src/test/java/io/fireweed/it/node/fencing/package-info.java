/// No recovery goes on while another cluster may still accept writes.
@NullMarked
package io.fireweed.it.node.fencing;

import org.jspecify.annotations.NullMarked;
