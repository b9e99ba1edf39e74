/// The certificates that this machine's member and control plane use, and whether they still hold.
///
/// [UsedCertificates] finds each [CertificateUse] in the flags of the programs, so a file that no
/// flag names causes no finding. A [CertificateReport] reads the files, and has a [CertificateFlaw]
/// for each that is damaged or near its end. [SavedCertificates] finds a backup of a damaged one.
/// [PeerHandshakes] tries the connections between members while a recovery waits.
@NullMarked
package io.fireweed.recovery.certificates;

import org.jspecify.annotations.NullMarked;
