/// The repository of backups, as `docs/internals/repository.md` describes it. From the ground up:
///
/// | package | job |
/// |---|---|
/// | `compare` | what all comparisons of states share: answers of sources, and thresholds |
/// | `store` | named bytes on a disk, in S3, in Azure, behind rclone |
/// | `object` | names, labels, compression and encryption of objects |
/// | `rows` | revisions as files, the links over them, HashKV without a db |
/// | `catalog` | what a repository holds, and which histories belong to the same cluster |
/// | `point` | a db built from a base and segments; the check of a whole repository |
/// | `timeline` | the rows between two moments, with their times, without a db |
/// | `retention` | what expires |
/// | `copy` | copies of a repository in another store |
/// | `settings` | `fireweed.yaml` |
/// | `capture` | one run of a backup beside a living cluster |
@NullMarked
package io.fireweed.archive;

import org.jspecify.annotations.NullMarked;
