/// What a member is told when it starts, and where that comes from.
///
/// [MemberConfig] is the result: records by subject, checked, nothing left to parse. The others, in
/// reading order:
///
/// - [Directories], [Urls], [Bootstrap], [RaftTuning], [BackendTuning], [CallLimits], [Security],
///   [TokenAuth], [Compaction], [IntegrityChecks], [Telemetry], [LogSettings], [FeatureGates]: the
///   subjects
/// - [PortUrl]: one address, as etcd's flags write it
/// - [Invocation]: what one call of the program asks for: run, show something, or complain
///
/// Names, defaults, limits and complaints are those of etcd 3.7's flags. The package reads one
/// file, the one that `--config-file` names, and nothing else: arguments and environment are given
/// to it. The program calls it, and whoever starts a member inside another one.
///
/// In an emergency, a member is started with the flags at hand. So an old flag that means the same
/// today is accepted with a warning, as is an unknown key in the file. A flag whose feature is gone
/// is refused. `--version` names a release of etcd, because programs choose their flags by it.
@NullMarked
package io.fireweed.server.config;

import org.jspecify.annotations.NullMarked;
