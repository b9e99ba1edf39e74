/// Reaches a server over HTTP.
///
/// A [BucketUrl] is the location of a bucket, and a [ServerAddress] is its server. [Network] has
/// the trusted authorities and the [ProxySetting]. After a failure, [EndpointDiagnosis] names the
/// part of the way that is broken. [Renewed] keeps credentials that expire. Webhooks use the same
/// settings through [WebAddress].
@NullMarked
package io.fireweed.store.http;

import org.jspecify.annotations.NullMarked;
