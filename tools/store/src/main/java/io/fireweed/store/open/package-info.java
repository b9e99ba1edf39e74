/// Opens the store that a location names.
///
/// [Stores] is the only class that knows every kind of store. It also answers the questions that
/// only some kinds can answer, such as whether objects are locked.
@NullMarked
package io.fireweed.store.open;

import org.jspecify.annotations.NullMarked;
