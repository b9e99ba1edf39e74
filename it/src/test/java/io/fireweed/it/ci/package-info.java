/// The scripts in `.ci`, run as real processes against servers on the loopback address.
@NullMarked
package io.fireweed.it.ci;

import org.jspecify.annotations.NullMarked;
