/// Emergencies in which the operator runs `fireweed doctor`, and then types only its
/// [Prescription].
@NullMarked
package io.fireweed.it.node.doctor;

import org.jspecify.annotations.NullMarked;
