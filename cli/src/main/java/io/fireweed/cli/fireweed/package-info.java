/// The program `fireweed`: one class for each verb.
///
/// [Fireweed] lists the verbs; each verb's class holds its flags, its help and what it prints. Work
/// is done in `io.fireweed.recovery`; nothing here reads a file of etcd itself.
///
/// Shared by the verbs: [RepositoryFlags], [PointFlags] and [PastFlags] turn words into what the
/// library takes; [RemarkPrinter] and [PointWorth] put into words what it says of a point.
///
/// [Hints] stands around every verb: [Advice] finds the commands in what it prints, and
/// [NextCommand] completes each from the [CallFacts].
@NullMarked
package io.fireweed.cli.fireweed;

import org.jspecify.annotations.NullMarked;
