/// The repository of backups, as `docs/internals/repository.md` describes it. The module `store`
/// keeps its bytes, and the module `backup` fills it. From the ground up:
///
/// | package | job |
/// |---|---|
/// | `compare` | what all comparisons of states share: answers of sources, and thresholds |
/// | `object` | names, labels, compression and encryption of objects |
/// | `rows` | revisions as files, the links over them, HashKV without a db |
/// | `files` | certificates and other files that are saved beside the data |
/// | `catalog` | what a repository holds, and which histories belong to the same cluster |
/// | `tick` | the temporary increments that an agent stores between two segments |
/// | `pin` | the points that retention must keep |
/// | `health` | what can be restored, and which problems monitoring reports |
/// | `point` | a db built from a base and segments; the check of a whole repository |
/// | `standby` | a db that is kept at the newest point |
/// | `timeline` | the rows between two moments, with their times, without a db |
/// | `retention` | what expires |
/// | `copy` | copies of a repository in another store |
@NullMarked
package io.fireweed.archive;

import org.jspecify.annotations.NullMarked;
