/// The workflows of `fireweed init`.
///
/// - [RepositorySetup] makes only a repository and its recovery kit.
/// - [MachineSetup] also writes the configuration of a member's machine. If the machine already has
///   a configuration, [RepeatedSetup] checks it instead. [FirstBackup], [ApiServerCheck] and
///   [InitCheck] follow.
/// - [CopySetup] sets up a machine that keeps a protected copy.
/// - [WatchSetup] sets up a machine that drills another tool's snapshots.
/// - [MachineRestore] sets up a machine that takes the place of a lost machine.
///
/// A workflow gets a request and an [InitContext], and reports each step to the [InitCaller] as an
/// [InitRemark]. [RepositorySteps] has the shared steps for a repository. [ConfigurationText] has
/// the shared parts of a configuration, and [ConfigurationFile] writes the file.
@NullMarked
package io.fireweed.setup.init;

import org.jspecify.annotations.NullMarked;
