/// The steps of a recovery plan, also when a command is killed or the operator changes course.
@NullMarked
package io.fireweed.it.node.plans;

import org.jspecify.annotations.NullMarked;
