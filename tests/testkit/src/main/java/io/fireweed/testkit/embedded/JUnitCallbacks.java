package io.fireweed.testkit.embedded;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Tells a [TestScoped] of the scopes of JUnit 5 and 6. Not for other classes to implement.
public interface JUnitCallbacks
    extends BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  @Override
  default void beforeAll(ExtensionContext context) {
    ((TestScoped) this).enter(context.getUniqueId());
  }

  @Override
  default void beforeEach(ExtensionContext context) {
    ((TestScoped) this).enter(context.getUniqueId());
  }

  @Override
  default void afterEach(ExtensionContext context) {
    ((TestScoped) this).exit(context.getUniqueId());
  }

  @Override
  default void afterAll(ExtensionContext context) {
    ((TestScoped) this).exit(context.getUniqueId());
  }
}
