/// The commands that `fireweed` prints can be typed as they are.
///
/// [TriedHints] takes the output of the tests that call the program.
@NullMarked
package io.fireweed.it.hint;

import org.jspecify.annotations.NullMarked;
