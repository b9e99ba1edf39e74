/// What is carried away from a machine: the [RecoveryKit], a text for the day of a restore, and the
/// [InstallKit], an archive that sets up backups elsewhere.
///
/// [Installation] finds the parts of the running program, and [TarWriter] packs them.
@NullMarked
package io.fireweed.setup.kit;

import org.jspecify.annotations.NullMarked;
