/// What a caller asks of a backup, and what it gets back.
///
/// A [BackupJob] names the cluster and the repository. Through [MachineCheck] and [RecoveryRecords]
/// the caller supplies what only the module `recovery` knows. A [BackupReport] lists what was
/// stored, and each finding that needs an operator.
@NullMarked
package io.fireweed.backup.job;

import org.jspecify.annotations.NullMarked;
