/// Certificates and keys as people keep them.
///
/// [Pem] reads a file of them, whatever else stands in it; [CertificateNames] tells for which hosts
/// a certificate is.
///
/// Who may call: whoever is given such a file, as client and as member alike. Depends on nothing;
/// the caller reads the file, and names it in what it says of a failure.
@NullMarked
package io.fireweed.format.pem;

import org.jspecify.annotations.NullMarked;
