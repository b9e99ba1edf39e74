/// `fireweed doctor -c FILE`: would a recovery work tonight?
///
/// [Readiness] tries each step of a recovery on a machine with a member. [FleetReadiness] checks a
/// machine that only backs up several clusters. [StartReadiness] runs the checks of this machine
/// that a recovery begins with.
@NullMarked
package io.fireweed.recovery.doctor;

import org.jspecify.annotations.NullMarked;
