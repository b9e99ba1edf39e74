/// Works out a machine's configuration from the etcd that runs on it, for `fireweed init`.
///
/// 1. [LocalEtcd] chooses the process, and recognizes its [Layout], directories and files.
///    [ServiceUnit] asks systemd about it, and [OtherNetwork] finds a container's addresses.
/// 2. [AccessSearch] tries the addresses and certificates that its flags name, until that very
///    member answers with the rights of root.
/// 3. [Discovery] puts both, and the operator's [Overrides], into a [ConfigurationDraft].
///    [ClusterFacts] lead to this machine's API servers, whose [ApiServerFiles] it lists too, as
///    far as they outlast a boot. [StoreVariables] adds the credentials of the repository.
///
/// [ApiServerAgent] is the configuration for an API server's machine that has no etcd.
///
/// None of these steps writes a file.
@NullMarked
package io.fireweed.setup.discover;

import org.jspecify.annotations.NullMarked;
