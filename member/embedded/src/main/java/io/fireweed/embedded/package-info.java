/// What the shaded jar needs besides `io.fireweed.testkit.embedded`: a way out for its log.
///
/// The member logs to a relocated SLF4J 2, whose provider is [LogBridge]. Each [BridgedLogger]
/// writes to a [LogSink]: [Slf4jSink] if the user has an SLF4J of any version, else [JdkSink].
///
/// The jar has no dependencies, because any of them could clash with the user's protobuf, gRPC,
/// Netty, SLF4J or JUnit. For the same reason, the BOM has no parent. With a class loader over
/// nested jars, every call and exception would have to cross that loader. A new library of the
/// server needs a relocation in this module's pom and a line in `THIRD-PARTY.txt`; only the slow
/// `OutsideProjectsIT` sees the shaded jar.
///
/// SLF4J is shaded too, because the member uses an API that 1.7 lacks. Where JUnit is present, the
/// factories return subclasses with its interfaces; separate extension classes would make existing
/// tests change.
///
/// Callers: the relocated SLF4J alone. The service file has the relocated name, so nothing here
/// runs before the jar is shaded.
@NullMarked
package io.fireweed.embedded;

import org.jspecify.annotations.NullMarked;
