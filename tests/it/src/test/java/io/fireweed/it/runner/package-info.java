/// Runs tests side by side in one JVM, which loads and compiles the code once for all of them.
///
/// [SideBySide] runs them and gives an [Outcome] for each, and [ClassReport] is what is kept of
/// each finished class. Two programs use them: [GatePart] for `./dev test` and `./dev check`, and
/// [DataPart] for the scenarios of `./dev check --slow data`.
@NullMarked
package io.fireweed.it.runner;

import org.jspecify.annotations.NullMarked;
