/// Decrypts values as an API server does, only to learn whether a key fits.
///
/// An [EncryptedValue] is a row that begins with `k8s:enc:`, and a [ValueSample] keeps a few of
/// them for each key. A [Provider] tries a secret on one. Invariant: no decrypted byte leaves this
/// package.
@NullMarked
package io.fireweed.kubernetes.cipher;

import org.jspecify.annotations.NullMarked;
