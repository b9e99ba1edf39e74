package io.fireweed.it.runner;

/// How one test has ended.
///
/// @param name the method, with the number of its case if it is parameterized
/// @param detail the stack trace of a failure, or why the test was skipped
public record Outcome(String className, String name, Result result, String detail) {
  public enum Result {
    PASSED,
    FAILED,
    SKIPPED
  }

  /// {@return the class without its package, and the test}
  public String title() {
    return className.substring(className.lastIndexOf('.') + 1) + "#" + name;
  }
}
