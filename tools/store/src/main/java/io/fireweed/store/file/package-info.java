/// A store in a directory, which several processes may share.
///
/// [FileStore] writes each object as a [PartFile], and then gives it its name. [MountWatch] notices
/// that the directory has been unmounted. [TimedInput] reads an object within a time limit.
@NullMarked
package io.fireweed.store.file;

import org.jspecify.annotations.NullMarked;
