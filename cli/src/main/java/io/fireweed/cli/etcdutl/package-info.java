/// The `etcdutl` command line, and the offline commands that `etcdctl` of 3.4 and 3.5 had too.
///
/// [EtcdUtl] is the program; every other class is one command. [OfflineFile] opens what a user
/// named, under a lock that keeps a running etcd out, and [InfoLog] prints the log lines.
///
/// `etcdutl snapshot restore` writes the log of 3.7, and `etcdctl snapshot restore` that of 3.5.
/// Both write the db of 3.5 to 3.7. Rows are not fitted to a release by default, because equal
/// flags promise equal output. The restore of 3.4 is not imitated: it deletes user keys that look
/// like member ids, and its result does not run on 3.6. Damage that Go's tools report keeps their
/// exit code 1, and damage that only ours find exits with 3.
///
/// Callers: nobody but the launchers and `etcdctl`. Invariants: flags, messages and exit codes are
/// those of etcd's tools; what is stricter here says so in its help.
@NullMarked
package io.fireweed.cli.etcdutl;

import org.jspecify.annotations.NullMarked;
