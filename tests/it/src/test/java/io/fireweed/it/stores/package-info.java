/// Backups and a recovery on each server of S3 that the manual names, and on stand-ins for the
/// clouds. `.ci/s3-servers` installs the servers; without them their cases are skipped.
@NullMarked
package io.fireweed.it.stores;

import org.jspecify.annotations.NullMarked;
