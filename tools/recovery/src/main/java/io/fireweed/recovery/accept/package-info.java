/// Accepts a running cluster that contradicts its backups as their successor.
///
/// [Succession] works out what that means for one repository, records it and takes it back.
/// [LostWrites] names what a history has and the running cluster lacks.
@NullMarked
package io.fireweed.recovery.accept;

import org.jspecify.annotations.NullMarked;
