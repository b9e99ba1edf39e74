/// The server of the page that `fireweed ui` shows. It only reads, and `ui/src/api.ts` describes
/// its answers.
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
/// | [RecordJson] | their spelling |
@NullMarked
package io.fireweed.agent.page;

import org.jspecify.annotations.NullMarked;
