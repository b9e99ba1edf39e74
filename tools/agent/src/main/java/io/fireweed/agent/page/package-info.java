/// The server of the page that `fireweed ui` shows. It only reads, and `tools/ui/src/api.ts`
/// describes its answers.
///
/// | class | job |
/// |---|---|
/// | [Page] | listens, and ends |
/// | [Admission] | the token, the host name, and the headers that bind a browser |
/// | [Assets] | the files of the page |
/// | [Api], [Query] | which question goes where |
/// | [Jobs] | long work, with its progress |
/// | [Shelf], [Listings], [Listing] | a repository, and what its last list has told |
/// | [ClusterView], [TimelineView], [ActivityViews], [MomentViews], [RecoveryView] | the answers |
/// | [UsageView] | the answer about what fills the db |
/// | [RecordJson] | the spelling of all answers |
///
/// ## How a request is answered
///
/// 1. The page in `ui` is Svelte, and knows nothing about backups. It asks `agent.page`, as
///    `tools/ui/src/api.ts` describes.
/// 2. `Listings` keeps the last list of each repository. The overview comes from `agent.status`,
///    and the timeline from an `archive.timeline.Outline`; neither needs a key.
/// 3. For a moment, `undo.browse` builds a point as a restore does, up to the end of its chain,
///    and reads earlier revisions from the same db. Deletions and versions come from
///    `undo.changes`.
/// 4. Work that takes longer than a moment is one of the `Jobs`. The page asks again and gets its
///    progress; when it stops asking, the work ends.
@NullMarked
package io.fireweed.agent.page;

import org.jspecify.annotations.NullMarked;
