/// Questions to the server of the web page, for the tests of `agent` and `cli`.
///
/// A [PageClient] asks over HTTP, and gets each answer as a [Told].
@NullMarked
package io.fireweed.testkit.page;

import org.jspecify.annotations.NullMarked;
