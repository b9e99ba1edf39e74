package io.fireweed.testkit.embedded;

import java.util.List;

/// Members and clusters that are JUnit extensions even without [DeclaredExtension]:
/// `@RegisterExtension` looks at the value of a field, not at its type.
///
/// The methods return the plain types, so that verifying a caller loads nothing of JUnit.
final class JUnitForms {
  private JUnitForms() {}

  static EmbeddedEtcd member(EmbeddedPlan plan) {
    return new Member(plan);
  }

  static EmbeddedCluster cluster(List<String> flags) {
    return new Cluster(flags);
  }

  private static final class Member extends EmbeddedEtcd implements JUnitCallbacks {
    Member(EmbeddedPlan plan) {
      super(plan);
    }
  }

  private static final class Cluster extends EmbeddedCluster implements JUnitCallbacks {
    Cluster(List<String> flags) {
      super(flags);
    }
  }
}
