/// The points that retention must keep.
///
/// A [Pin] gives a point a name and lists its objects. [Pins] reads and writes the pins of a
/// repository.
@NullMarked
package io.fireweed.archive.pin;

import org.jspecify.annotations.NullMarked;
