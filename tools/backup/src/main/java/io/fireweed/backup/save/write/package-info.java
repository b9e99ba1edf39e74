/// Writes a machine's backups to the repository, in an order that is safe against crashes.
///
/// [HistoryWriter] stores segments, bases and witnesses, and then the head that names them. It
/// uploads a base as [SlowStoreWork], so that new revisions are saved meanwhile. [BaseFreshness]
/// notices the changes that only a new base can record. [ImportedHistory] uses the writer to store
/// a snapshot that another tool has taken. [SavedLeases] decides which leases a segment stores.
@NullMarked
package io.fireweed.backup.save.write;

import org.jspecify.annotations.NullMarked;
