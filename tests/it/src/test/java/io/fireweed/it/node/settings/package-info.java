/// Unusual and wrong settings of a machine.
@NullMarked
package io.fireweed.it.node.settings;

import org.jspecify.annotations.NullMarked;
