/// What the shaded jar needs besides `io.fireweed.testkit.embedded`: a way out for its log.
///
/// The member logs to a relocated SLF4J 2, whose provider is [LogBridge]. Each [BridgedLogger]
/// writes to a [LogSink]: [Slf4jSink] if the user has an SLF4J of any version, else [JdkSink].
///
/// Callers: the relocated SLF4J alone. The service file has the relocated name, so nothing here
/// runs before the jar is shaded.
@NullMarked
package io.fireweed.embedded;

import org.jspecify.annotations.NullMarked;
