/// What all comparisons of two states share, in backups and in recoveries.
///
/// A source of evidence answers with a [Lookup]: found, absent or unreadable. [Budget] limits what
/// a comparison may cost. [GracePeriods] has the times by which a command guesses what the operator
/// intended. A comparison of rows ends in an [Agreement]: same, different or unknown.
@NullMarked
package io.fireweed.archive.compare;

import org.jspecify.annotations.NullMarked;
