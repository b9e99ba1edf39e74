/// The scripts in `.ci`, run as real processes against local servers and stand-in programs.
@NullMarked
package io.fireweed.it.ci;

import org.jspecify.annotations.NullMarked;
