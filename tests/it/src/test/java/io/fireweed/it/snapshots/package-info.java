/// Other tools' snapshots in a bucket of MinIO, which Fireweed may only list and read. Upstream's
/// `etcdctl` takes them, and the real `gzip`, `zstd` and `age` pack them.
@NullMarked
package io.fireweed.it.snapshots;

import org.jspecify.annotations.NullMarked;
