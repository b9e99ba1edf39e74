/// Raft snapshot files of an etcd member: `member/snap/*.snap`.
///
/// Reading order: [SnapName], [SnapFile] (the bytes), [SnapSurvey] (what the files of a directory
/// are worth). What a snapshot tells of the cluster is `format.schema.Membership`.
///
/// Who may call: recovery. Invariants: reading never modifies; a file is believed only if its
/// checksum and its name agree with its content. The db is not here: see `format.bbolt`.
@NullMarked
package io.fireweed.format.snap;

import org.jspecify.annotations.NullMarked;
