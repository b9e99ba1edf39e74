/// What a file is worth, proven from its bytes alone.
///
/// [Verification] looks at a snapshot or db file in every way there is and gives a [VerifyReport]:
/// digest, structure of the pages, meaning of the rows, and the hashes by which it can be compared
/// with a live member. Nothing damaged is ever called good. A [CheckedDb] is a db of our own
/// making.
///
/// ## How a snapshot is checked
///
/// 1. etcd copies its `db` file under a read transaction and appends a SHA-256. `format.disk` maps
///    the file into memory, so its size does not count towards the heap.
/// 2. `format.checksum` verifies the trailer. etcd's own `snapshot status` does not.
/// 3. `format.bbolt` chooses the valid meta page, checks the tree, and hands out keys and values in
///    order.
/// 4. `format.schema` decodes the buckets: revisions, leases, users, roles, members, and the few
///    rows that tell which release wrote it. From the same pass come the hash that `etcdutl
///    snapshot status` prints and HashKV at any revision, which a live member would give.
/// 5. `host.verify` puts this together into findings; if there is none, the snapshot is sound.
///    Every command runs this check before it answers from a file.
@NullMarked
package io.fireweed.host.verify;

import org.jspecify.annotations.NullMarked;
