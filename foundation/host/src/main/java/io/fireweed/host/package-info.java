/// What every tool needs of the machine that it runs on.
///
/// | type | job |
/// |---|---|
/// | [Waiting] | waits for another thread, or for time to pass |
/// | [Retry] | the pace of a loop that polls or tries again |
/// | [Reminder] | says what a long wait is for |
/// | [Progress] | hears how far a long step has come |
/// | [Room], [TemporaryFolders] | where a file fits |
/// | [PrivateFolder] | a temporary folder that no killed command leaves for good |
/// | [Prefetch], [ReadAheadInput] | read a large file on another thread |
/// | [ParallelInput] | the base of a stream whose pieces are made on several threads |
/// | [MemoryBudget] | bounds the memory of all that work ahead |
/// | [WriteBehind], [EarlySync] | write and sync a large file on other threads |
/// | [Defragmentation] | when a changed db is written anew |
/// | [WorkDiskErrors] | says that the work directory is full or cannot be written |
/// | [RunsIn], [MountTable] | whether this is a container, and what is mounted in it |
/// | [TiedProcess] | a program that does not outlive this process |
/// | [ListenCheck] | whether a port is free |
/// | [FireweedRelease] | which release of Fireweed this is |
/// | [CallLog] | the lines of `--verbose` |
/// | [ProcessLimit] | recognises a failure that `ulimit` has caused |
/// | [NamedOutput] | writes a file, and names it in a failure |
/// | [BulkInput] | the base of a stream that reads arrays |
/// | `verify` | what a snapshot file is worth |
@NullMarked
package io.fireweed.host;

import org.jspecify.annotations.NullMarked;
