/// Certificates, for the one who listens and the one who calls.
///
/// Reading order:
///
/// 1. [PemFiles]: the one reader of certificates, keys and lists of revoked certificates.
/// 2. [CertificateTrust]: the one judge of whose certificate is believed. [AnyServerName] and
///    [CommonNames] are the names in a greeting and in a certificate.
/// 3. Listening: [PortTlsOptions], and [PortCertificates], which reads them anew when a [FileStamp]
///    has changed. [SpokenSuites] are chosen as Go does.
/// 4. Calling: [TlsFiles].
///
/// Invariant: files that cannot be used never take the place of those that could.
@NullMarked
package io.fireweed.net.tls;

import org.jspecify.annotations.NullMarked;
