/// A store in a bucket of Amazon's S3, or of a server that speaks its protocol.
///
/// [S3Remote] makes the requests, with the endpoint of [S3Access] and the keys of [S3Credentials].
/// [S3Protection] and [S3Locks] encrypt and lock objects, and [S3Versions] deletes old versions.
/// [S3Redirects] decides which redirects a request follows.
///
/// Servers differ. [S3VersionTrial] finds out on a test object how a server deletes versions, and
/// [SameNamePause] keeps the writes to Backblaze in order.
@NullMarked
package io.fireweed.store.s3;

import org.jspecify.annotations.NullMarked;
