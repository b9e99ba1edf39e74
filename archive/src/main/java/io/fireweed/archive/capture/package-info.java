/// Backing up a living cluster.
///
/// [Backup] is one run; it gives a [BackupReport]. It tries an [Attempt] at one [LiveMember] of the
/// [LiveCluster] after another. An attempt takes a [Reading], asks [Continuity] whether that is
/// still the saved history ([Lineage] and [Ends] if not), and hands revisions from [WatchRows], or
/// from a [LiveSnapshot] that it took in its [Turn], to the [HistoryWriter]. A [Hearing] compares
/// with other members. [Meanwhile] goes on while a base is on its way. [Workspace] is what stays on
/// this machine between runs; losing it loses no backup. An [Inspection] holds this machine's
/// settings against a [Sighting] of the cluster.
///
/// [Staleness] and [Leases] see what changes without an event. [Backlog] and [LastRow] spare the
/// member. [Proxies] are kept out. A [Split] and [Rivals] are each a [Problem] of the report.
@NullMarked
package io.fireweed.archive.capture;

import org.jspecify.annotations.NullMarked;
