/// A store in one of the user's rclone remotes.
///
/// [RcloneRemote] sends [RcloneCalls] to an [RcloneProcess] that only this process can use.
@NullMarked
package io.fireweed.store.rclone;

import org.jspecify.annotations.NullMarked;
