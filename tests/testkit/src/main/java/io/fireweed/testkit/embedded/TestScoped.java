package io.fireweed.testkit.embedded;

import java.util.Optional;

/// What lives as long as a test or a class of tests: the first scope that enters is the one that
/// ends it. Cannot be extended outside this package.
public abstract class TestScoped implements AutoCloseable {
  private Optional<String> owner = Optional.empty();

  TestScoped() {}

  @Override
  public abstract void close();

  abstract void startUnlessStarted();

  final synchronized void enter(String scope) {
    if (owner.isEmpty()) {
      owner = Optional.of(scope);
      startUnlessStarted();
    }
  }

  final synchronized void exit(String scope) {
    if (owner.equals(Optional.of(scope))) {
      owner = Optional.empty();
      close();
    }
  }

  /// {@return whether [JUnitForms] can be loaded}
  static boolean hasJUnit() {
    try {
      Class<?> _ = Class.forName("org.junit.jupiter.api.extension.Extension");
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }
}
