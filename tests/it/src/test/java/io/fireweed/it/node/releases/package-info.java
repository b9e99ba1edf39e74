/// Releases of etcd that are newer than Fireweed, and machines with an earlier Fireweed.
@NullMarked
package io.fireweed.it.node.releases;

import org.jspecify.annotations.NullMarked;
