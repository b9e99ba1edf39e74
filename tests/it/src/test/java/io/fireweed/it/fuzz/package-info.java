/// `./dev fuzz`: Jazzer changes inputs of our readers, and keeps those that reach new code.
///
/// [Fuzz] is the command. It starts a [FuzzRun] for each target, in whose JVM Jazzer calls
/// [JazzerEntry]. [PlantedFault] is the control. The other classes are targets and their material;
/// a target whose readers are private to a package stands among the tests of that package.
///
/// Nothing here is compiled against Jazzer, and no tier of the tests runs it.
@NullMarked
package io.fireweed.it.fuzz;

import org.jspecify.annotations.NullMarked;
