/// `fireweed init --discover` beside real etcds. It looks at every process of its machine, so each
/// test has an [IsolatedMachine], which needs root.
@NullMarked
package io.fireweed.it.discover;

import org.jspecify.annotations.NullMarked;
