/// Runs the tests of all modules in one JVM, which loads and compiles the code once for all of
/// them.
///
/// [TestRun] is what `./dev test` and `./dev check` start. It chooses tests by their tier and
/// [Area], lets [SideBySide] run them, keeps a [ClassReport] of each class in [Reports], and ends
/// with a [Summary].
@NullMarked
package io.fireweed.it.runner;

import org.jspecify.annotations.NullMarked;
