/// `fireweed node run`: looks after the member in a pod of a StatefulSet, by running the commands
/// that an operator would run on a machine.
///
/// [PodLoop] repeats the same round for ever. [PodSurvey] reads the volume, the cluster and,
/// through [RepositoryReader], the repository, and sums them up as [PodFacts]. [PodAction] chooses
/// what to do from those facts. If the pod has to wait, [WaitReasons] explains why, and
/// [PodReporter] logs the reason and raises an alarm. A [FullVolume] is reported before any other
/// reason.
///
/// [Founding] creates a new cluster. [CommandTurn] lets the operator's commands go before the loop.
@NullMarked
package io.fireweed.recovery.pod;

import org.jspecify.annotations.NullMarked;
