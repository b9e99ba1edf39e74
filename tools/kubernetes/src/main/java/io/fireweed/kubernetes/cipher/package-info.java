/// Decrypts values as an API server does, to learn whether a key fits and in which API version an
/// object is stored.
///
/// An [EncryptedValue] is a row that begins with `k8s:enc:`, and a [ValueSample] keeps a few of
/// them for each key. A [Provider] tries a secret on one. Invariant: of what is decrypted, only the
/// names of API versions leave this package.
@NullMarked
package io.fireweed.kubernetes.cipher;

import org.jspecify.annotations.NullMarked;
