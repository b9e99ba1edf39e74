/// What expires: [Keep] chooses among the bases of a folder, [Expiry] marks and later deletes.
@NullMarked
package io.fireweed.archive.retention;

import org.jspecify.annotations.NullMarked;
