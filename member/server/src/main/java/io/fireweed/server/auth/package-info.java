/// Who calls, and what they may read or order: tokens, certificates, permissions.
///
/// What may be written is decided when an entry is applied; here is what has to be decided before,
/// or without an entry. [Rights] is what services ask; [LiveRights] answers from the state, from
/// what [CallOrigin] keeps of the call, and from [Tokens]: [SimpleTokens], [JwtTokens] or
/// [NoTokens], made by [TokenOptions]. An [Asker] and a [Need] make the permit that a read checks
/// against the state that it answers from. [LoginWait] holds back a call whose token is newer than
/// that state. [Passwords] is where hashing takes its time.
///
/// Invariants: a password leaves no trace but its hash; a name that is not known costs as much time
/// as a wrong password, and is answered alike.
@NullMarked
package io.fireweed.server.auth;

import org.jspecify.annotations.NullMarked;
