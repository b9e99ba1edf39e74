/// Has other members confirm that the saved rows are the cluster's rows, by comparing hashes.
///
/// [HashVerifier] decides when a hash check is due, and stores its result as a witness. Hashing a
/// large db stalls a member, so [CompactionProof] uses the hashes that compactions leave behind,
/// and [ScanBudget] limits all other routine hashes.
@NullMarked
package io.fireweed.backup.prove;

import org.jspecify.annotations.NullMarked;
