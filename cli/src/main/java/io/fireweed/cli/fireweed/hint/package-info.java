/// Completes the commands in hints, so that they can be typed as printed.
///
/// [Hints] wraps every verb. [AdvicePrinter] lays out the words and commands of an `Advice`, and
/// [NextCommand] completes each command from the [CallContext].
@NullMarked
package io.fireweed.cli.fireweed.hint;

import org.jspecify.annotations.NullMarked;
