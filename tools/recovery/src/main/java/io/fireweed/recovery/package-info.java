/// Bringing a cluster back, on machines and in pods. Start with `node`, which has the commands.
///
/// | package | job |
/// |---|---|
/// | `node`, `pod` | run a recovery or a join, on a machine or in a pod |
/// | `fence` | fencing: `QuorumLossWait` waits until the old cluster cannot accept writes |
/// | `evidence`, `check` | find the states that may hold writes, and refuse to lose them |
/// | `build` | salvages the old member, and builds the new one |
/// | `guard` | keeps etcd from starting on a replaced or empty directory |
/// | `machine`, `process`, `directory` | this machine's configuration, running etcd and data |
/// | `control`, `kubeadm` | stop and start its member and clients |
/// | `certificates` | finds and checks the certificates of the member and its clients |
/// | `probe`, `saved` | ask running members, and read the repositories |
/// | `context` | holds all of that for one command |
/// | `settings`, `doctor` | check the configuration, and whether a recovery would work |
/// | `backup` | runs this machine's backup together with those checks |
/// | `accept` | keeps a running cluster that contradicts its backups |
///
/// Points, salvage and the files of a plan come from the module `restore`. Callers: `agent` and
/// `cli`. Nothing here prints.
@NullMarked
package io.fireweed.recovery;

import org.jspecify.annotations.NullMarked;
