/// `fireweed node run`: looks after the member in a pod of a StatefulSet, by running the commands
/// that an operator would run on a machine.
///
/// [PodLoop] repeats one round. [PodSurvey] reads the volume, the cluster and, through
/// [RepositoryReader], the repository, and sums them up as [PodFacts]. [PodAction] is the table
/// that chooses what to do, and [WaitReasons] words a wait for the [PodReporter]. [Founding]
/// creates a new cluster. [CommandTurn] lets the operator's commands go first. A [FullVolume] is
/// reported before anything else.
@NullMarked
package io.fireweed.recovery.pod;

import org.jspecify.annotations.NullMarked;
