/// The files that a machine keeps between backup runs.
///
/// [Workspace] locks the directory and lists its files. They are caches, except for the [Spool],
/// which holds backups while the store is unavailable. Other commands read a [KeptHead] and the
/// [KeptUsers] without the lock.
@NullMarked
package io.fireweed.backup.workdir;

import org.jspecify.annotations.NullMarked;
