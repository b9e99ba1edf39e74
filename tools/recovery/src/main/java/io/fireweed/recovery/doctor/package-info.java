/// `fireweed doctor -c FILE`: would a recovery work tonight?
///
/// [Readiness] tries each step of a recovery on a machine with a member. Each subject has a class
/// of its own, such as [ClusterReadiness], which adds its results to a [Checklist]. [Prognosis]
/// says what they mean for the steps of a diagnosis. [FleetReadiness] checks a machine that only
/// backs up several clusters.
@NullMarked
package io.fireweed.recovery.doctor;

import org.jspecify.annotations.NullMarked;
