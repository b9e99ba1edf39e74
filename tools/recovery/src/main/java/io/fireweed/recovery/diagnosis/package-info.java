/// Finds out what has happened to the cluster, and what the operator should run on each machine.
/// Nothing here changes anything.
///
/// | step | type | job |
/// |---|---|---|
/// | 1. Look | [Survey], [Patience] | look again until the result is sure, or time is up |
/// | | [Observer] | makes an [Observation] of one look |
/// | | [SavedFacts], [PlanFacts], [OwnDisk], [OwnMember] | the sources of a survey |
/// | | [Background], [KnownVoters], [BackupComparison] | turn those sources into facts |
/// | 2. Decide | [Triage] | names the [Situation] from plain [Facts] |
/// | 3. Advise | [Cures] | puts the situation into words and steps: a [Diagnosis] |
/// | | [Steps] | adapts each [CureStep] to machines or to pods |
///
/// [Reinstalled] does all three on a machine that has only the recovery kit.
@NullMarked
package io.fireweed.recovery.diagnosis;

import org.jspecify.annotations.NullMarked;
