/// Copies a repository to another store, without keys and without trusting the source.
///
/// | type | job |
/// |---|---|
/// | [Copier] | keeps a protected copy: follows, compares, and raises the alarm |
/// | [PlainCopy] | copies everything once, into a repository that machines can use |
/// | [Route] | the two stores |
/// | [CopyRound] | one pass of the copier: what is new, and what must be refused |
/// | [FileList], [RepositoryFile], [RecentNames] | what a store lists, and what each name means |
/// | [Transfer], [Bandwidth] | moves checked objects in a safe order |
/// | [Losses] | tells what the source has lost from what has expired |
/// | [MissingBucket] | a source whose bucket was deleted |
/// | [Incidents] | which problems are news, and from when the alarm dates |
/// | [LargeExpiry], [ExpiredChains] | the warning that expiry has removed most of the source |
/// | [LeftOutWrites] | what a copy before a time lacks |
/// | [KnownCopy] | remembers the copy outside it, so that its absence is noticed |
/// | [CopyRetention], [LockExtension] | what the copy deletes, and what it keeps locked |
/// | [CopyState], [SourceAlarm], [Arrivals], [DatedKeys] | the records in [CopierFolder] |
///
/// All other records are in the destination, and every step may be repeated. So a command can run
/// beside the agent, and another machine can take over.
@NullMarked
package io.fireweed.archive.copy;

import org.jspecify.annotations.NullMarked;
