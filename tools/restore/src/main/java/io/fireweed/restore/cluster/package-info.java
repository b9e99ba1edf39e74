/// A snapshot becomes the data directories of a new cluster.
///
/// Reading order: [RestorePlan] says everything that will be done, [Restore] does it and answers
/// with a [RestoreOutcome]. Below: [MembersFile] reads what our tools accept beside what
/// `format.peers` reads for all; [DbEdit] is the one change to the db, [MemberLog] the new log;
/// [Publication], [Staging] and [Target] are the hidden directories and their move into place.
/// [KubernetesRestarts] says what to restart afterwards.
///
/// Callers: `restore.point`, `etcdutl` and drills. Invariants: the snapshot is never modified; no
/// directory looks like a member before the snapshot is proven and everything is forced; a place
/// that holds something is refused.
///
/// ## The steps of a restore
///
/// 1. The source is a snapshot file, or the db of a dead member. `restore.directory` checks that
///    the log of such a member holds no write that its db lacks.
/// 2. `restore.cluster` first works out the members, the cluster id, the revision and the release
///    that will start. With `--dry-run` it verifies the snapshot and stops here.
/// 3. It reads the snapshot once, block by block. Each block goes into the SHA-256 and into every
///    member's db, past the page cache where the file system allows it. So the bytes that were
///    verified are the bytes that were written. Meanwhile other threads check every page and row.
/// 4. One bbolt transaction turns the snapshot into the db of the new cluster. It replaces the
///    members, resets the consistent index, and raises the revision if a bump was asked for. The
///    transaction runs once, on a draft in memory, and its changed pages are then written into
///    every copy. `format.schema.check` finds rows that would trouble the new members or their
///    release. They are reported, and with `--format` also changed.
/// 5. Each member gets a WAL and a raft snapshot file that list the members, with new ids (decision
///    0021). Given the same input and token, the WAL is byte for byte what etcd's own tool writes.
/// 6. All of this is written into hidden directories and synced. They are renamed only when the
///    snapshot has passed every check, so a failure before that leaves nothing behind.
///
/// A point of a repository skips step 3: [MemberDbs] renames its file into the first member, copies
/// it for the others, and checks each db after step 4.
///
/// `fireweed drill` goes further: it starts three members, writes through them, saves a snapshot
/// and destroys them; then it restores three, compares every row and log record of them with the
/// snapshot, starts them together and reads everything back.
@NullMarked
package io.fireweed.restore.cluster;

import org.jspecify.annotations.NullMarked;
