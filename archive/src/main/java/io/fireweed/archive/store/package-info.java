/// Named bytes, somewhere: [Stores] opens an [ObjectStore] for what a user typed.
@NullMarked
package io.fireweed.archive.store;

import org.jspecify.annotations.NullMarked;
