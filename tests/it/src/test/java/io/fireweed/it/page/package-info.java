/// The page of `fireweed ui` in a real browser. The steps of the visit are in `tools/ui/test`.
@NullMarked
package io.fireweed.it.page;

import org.jspecify.annotations.NullMarked;
