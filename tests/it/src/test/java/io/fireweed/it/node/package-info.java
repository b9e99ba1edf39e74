/// Machines that bring their cluster back together.
///
/// `site` has the machines, and every other package the scenarios of one subject. [MachinesIT] runs
/// the basic scenarios again with network namespaces, disk images and processes.
/// `docs/internals/testing.md` has the options.
@NullMarked
package io.fireweed.it.node;

import org.jspecify.annotations.NullMarked;
