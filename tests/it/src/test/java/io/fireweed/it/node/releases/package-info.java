/// Releases of etcd that are newer than Fireweed, and the upgrade from the last Fireweed.
@NullMarked
package io.fireweed.it.node.releases;

import org.jspecify.annotations.NullMarked;
