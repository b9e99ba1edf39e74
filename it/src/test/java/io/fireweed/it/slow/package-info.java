/// Runs scenarios side by side in one JVM, because they mostly wait for their members.
///
/// [SideBySide] runs them and gives an [Outcome] for each. [DataPart] is the program with which
/// `./dev check --slow data` does that, and [ClassReport] is what it keeps of each finished class.
@NullMarked
package io.fireweed.it.slow;

import org.jspecify.annotations.NullMarked;
