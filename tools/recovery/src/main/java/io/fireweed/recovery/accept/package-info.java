/// Accepts a running cluster that contradicts its backups as their successor.
///
/// [AcceptSteps] is the way in: it checks, records and takes back an acceptance in all
/// repositories. [Succession] works out which backups in one repository are given up, and stores
/// that. [LostWrites] lists the writes that those backups have and the running cluster lacks.
@NullMarked
package io.fireweed.recovery.accept;

import org.jspecify.annotations.NullMarked;
