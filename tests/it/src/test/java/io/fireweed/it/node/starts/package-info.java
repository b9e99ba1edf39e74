/// A member starts or joins only if its directories have no writes that the cluster lacks.
@NullMarked
package io.fireweed.it.node.starts;

import org.jspecify.annotations.NullMarked;
