/// The machines that the scenarios run on.
///
/// A [Site] is three [Box]es, their repository, and the writes that were acknowledged to clients.
/// Every subclass of [Scenarios] runs on loopback, with `fireweed` inside this process.
@NullMarked
package io.fireweed.it.node.site;

import org.jspecify.annotations.NullMarked;
