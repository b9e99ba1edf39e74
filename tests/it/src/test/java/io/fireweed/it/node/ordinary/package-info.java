/// One cluster through everything that happens to an operator who makes no mistake.
@NullMarked
package io.fireweed.it.node.ordinary;

import org.jspecify.annotations.NullMarked;
