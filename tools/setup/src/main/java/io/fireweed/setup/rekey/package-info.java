/// Changes the key to which backups are encrypted: what `fireweed rekey` does.
///
/// 1. [KeyRetirement] writes the new recovery kit, and records in the repositories which keys are
///    retired. [Exposure] lists what else the old kit gave access to.
/// 2. On each machine, [KeySwitch] puts the new public keys into the configuration. The next backup
///    run takes a full snapshot for them.
///
/// Until all machines have switched, `archive.health` reports the others. The link key stays, and
/// stored objects are not encrypted again.
@NullMarked
package io.fireweed.setup.rekey;

import org.jspecify.annotations.NullMarked;
