/// Finds and checks the certificates that this machine's member and control plane use.
///
/// [UsedCertificates] finds each [CertificateUse] in the flags of the programs, so a file that no
/// flag names causes no finding. A [CertificateReport] reads the files, and has a [CertificateFlaw]
/// for each file that is damaged, invalid or about to expire. [SavedCertificates] finds a good copy
/// of a damaged file in the backups. [PeerHandshakes] tests the connections between members while a
/// recovery waits.
@NullMarked
package io.fireweed.recovery.certificates;

import org.jspecify.annotations.NullMarked;
