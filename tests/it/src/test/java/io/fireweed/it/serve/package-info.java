/// `fireweed serve` as a process, asked by Go's programs.
@NullMarked
package io.fireweed.it.serve;

import org.jspecify.annotations.NullMarked;
