/// The best provable state out of what dead members left behind.
///
/// In: one or more data directories (db, WAL, `.snap`; any of them may be missing or torn), and
/// perhaps an older snapshot. Out: one snapshot file, and a report of what was lost.
///
/// Read in this order:
///
/// 1. [Survivor]: what one directory offers, with every damage as a finding; [DbKinship] says
///    whether its db belongs to its log
/// 2. [Histories]: which directories are of one history
/// 3. [LogFragment]: an unbroken part of one member's log, as terms and indexes
/// 4. [LogChain]: fragments joined where they prove that they are one history
/// 5. [Vouching], [VoterHistory] and [Electorate]: whether the survivors are enough to know every
///    acknowledged write
/// 6. [SalvagePlan]: base, chain and limit, decided before anything is written
/// 7. [Salvage]: carries the plan out through the Applier and publishes the snapshot
///
/// Invariants: `base.consistentIndex >= chain.first - 1`; `committed <= limit <= chain.last`; an
/// entry enters the result only through a chain whose joins are proven. Inputs are opened
/// read-only.
///
/// ## The steps of a salvage
///
/// 1. Lenient readers read each surviving directory, and report what is intact, what is not, and
///    why. A db that does not match the log beside it is not used.
/// 2. The logs are compared. If they belong to different clusters, the operator has to choose.
/// 3. Salvage decides from the logs which entries were certainly committed (decision 0006).
/// 4. It takes the best db, and `storage.apply.Applier` applies the entries that this db lacks. A
///    member runs the same code, so the result is what the cluster would have had.
/// 5. It writes a snapshot with a checksum. Its report says what was recovered from where, what
///    could not be proven, and which command restores the snapshot.
///
/// `restore.v2` does the same for keys of the v2 API, with `.snap` files in place of dbs and
/// `format.v2` as the state machine.
@NullMarked
package io.fireweed.restore.salvage;

import org.jspecify.annotations.NullMarked;
