/// Snapshots that somebody packed: told apart from damaged ones, and read as they are.
///
/// [Packing] knows the forms by their first bytes and the command that undoes each. [PackedContent]
/// reads those that people use for snapshots, with [ZstdInput] for zstd. [TarArchive] and
/// [ZipArchive] list their files, of which [ArchiveEntry] chooses the db, or [PackedMember] those
/// of a data directory. [Unpacking] writes the content to a disk that has room for it.
///
/// Callers: `restore.point`, `restore.folder`, and `etcdutl`, which names the form.
@NullMarked
package io.fireweed.restore.packed;

import org.jspecify.annotations.NullMarked;
