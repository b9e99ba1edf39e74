/// Files beside the data: the certificates, keys and settings of a machine, without which a
/// restored etcd is of no use.
///
/// A [FileSelection] says what to save. A [FileSet] is what was there at one moment, and a
/// [StoredSet] one of those in a repository. `docs/internals/repository.md` has the format.
@NullMarked
package io.fireweed.archive.files;

import org.jspecify.annotations.NullMarked;
