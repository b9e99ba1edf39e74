/// The verbs for installing Fireweed: `init`, `kit` and `version`. The module `setup` does the
/// work.
///
/// [InitVerb] chooses a variant, which turns flags into a request and a result into an exit code:
/// [CopyInit], [WatchInit], [RestoredInit], or [MachineInit] followed by [ConfiguredInit] and
/// [InitVerdict]. [InitFlags] and [DiscoveryFlags] check the flags. [InitTerminal] prints the steps
/// of a workflow, and [KitOutput] hands the recovery kit over.
@NullMarked
package io.fireweed.cli.fireweed.setup;

import org.jspecify.annotations.NullMarked;
