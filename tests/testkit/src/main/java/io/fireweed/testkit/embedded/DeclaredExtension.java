package io.fireweed.testkit.embedded;

/// Makes a type a JUnit extension for the compiler too, in `fireweed-testkit`, which brings JUnit.
///
/// A class cannot be loaded without its supertypes, so the build of `fireweed-embedded` puts
/// [AutoCloseable] in the place of this interface. It must therefore declare nothing.
public interface DeclaredExtension extends AutoCloseable, JUnitCallbacks {}
