/// Backing up a living cluster.
@NullMarked
package io.fireweed.archive.capture;

import org.jspecify.annotations.NullMarked;
