/// From files and backups to a checked db. Start with `point`, which most commands call.
///
/// | package | job |
/// |---|---|
/// | `point` | opens a file, a data directory or a moment in a repository |
/// | `cluster` | turns a snapshot into the data directories of a new cluster |
/// | `salvage`, `v2` | get the data out of the directories of dead members |
/// | `history` | reads the keys of a db at any revision |
/// | `snapshot` | writes a part of a db as a new snapshot |
/// | `folder` | lists and reads the snapshots that another tool keeps in a folder |
/// | `imports` | stores a snapshot as the first backup of a cluster |
/// | `packed` | unpacks compressed snapshots |
/// | `directory`, `doctor`, `inspect` | examine a data directory or one of its files |
/// | `migrate` | changes the storage version of a db |
/// | `repository` | opens, tests and verifies a whole repository |
/// | `files` | restores the certificates and other files that were saved beside the data |
/// | `compare` | decides whether a point lacks writes that were saved elsewhere |
/// | `later`, `locks` | find the users, Jobs and locks that an earlier point would bring back |
/// | `plan` | reads and writes recovery plans, which restores and undo must also know |
/// | `drill` | rehearses a restore, and compares what comes back |
///
/// Callers: the modules `undo` and `recovery`, and those above them. Nothing here prints.
@NullMarked
package io.fireweed.restore;

import org.jspecify.annotations.NullMarked;
