/// Accepts a running cluster that contradicts its backups as their successor.
///
/// [Succession] works out which backups in one repository are given up, records the acceptance, and
/// can take it back. [LostWrites] lists the writes that those backups have and the running cluster
/// lacks.
@NullMarked
package io.fireweed.recovery.accept;

import org.jspecify.annotations.NullMarked;
