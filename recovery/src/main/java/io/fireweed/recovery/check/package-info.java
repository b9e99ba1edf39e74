/// Decides from the evidence whether a command would lose writes.
///
/// | what is checked | by |
/// |---|---|
/// | a cluster that serves | [ClusterCheck], [GapComparison] |
/// | a directory, before its member starts or joins | [StartCheck], [JoinCheck], [OpenPlanCheck] |
/// | a plan and its restore point | [MissingWrites], [ForgottenPlan], [CloneBackups] |
/// | the point of `restore` or `extract` | `PointCheck`, with what [RestoreSources] reads |
@NullMarked
package io.fireweed.recovery.check;

import org.jspecify.annotations.NullMarked;
