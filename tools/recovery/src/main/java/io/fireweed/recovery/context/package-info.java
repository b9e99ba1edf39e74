/// What the parts of one `fireweed node` command share.
///
/// A [CommandContext] holds the machine, the backups, the plans and the network, with the
/// [NodeOptions] and [OperatorDecisions] of the command line. It knows none of the checks that use
/// it. They ask for work on dbs and logs through [DbOperations], which `recovery.build` implements.
@NullMarked
package io.fireweed.recovery.context;

import org.jspecify.annotations.NullMarked;
