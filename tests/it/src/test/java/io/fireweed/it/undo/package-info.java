/// Keys that go back into a living cluster of Go's etcd. A [Desk] is where the operator types.
@NullMarked
package io.fireweed.it.undo;

import org.jspecify.annotations.NullMarked;
