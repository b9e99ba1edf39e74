package io.fireweed.cli.print;

import io.fireweed.host.verify.Examination.Keyspace;
import io.fireweed.restore.cluster.Bump;
import java.io.PrintStream;

/// Warns before clients see revisions run backwards.
///
/// @param words the flags of the program that restores
public record RevisionWarning(Bump bump, Words words) {
  /// Whose flags are named.
  public enum Words {
    FIREWEED("without --bump none"),
    ETCDUTL("with --bump-revision 1000000000 --mark-compacted");

    private final String flags;

    Words(String flags) {
      this.flags = flags;
    }
  }

  /// Prints one line, unless there is a bump or nothing was ever written.
  public void tell(Keyspace keyspace, PrintStream err) {
    if (!(bump instanceof Bump.None)) {
      return;
    }
    String add = "; restore " + words.flags;
    switch (keyspace) {
      case EMPTY -> {}
      case KUBERNETES ->
          err.println(
              "warning: the keys are those of Kubernetes, and revisions start again at that of the"
                  + " snapshot: API servers, controllers and kubelets that saw later ones show"
                  + " deleted objects and miss existing ones until they are restarted"
                  + add);
      case OTHER ->
          err.println(
              "warning: revisions start again at that of the snapshot: clients that saw later ones"
                  + " may miss changes"
                  + add);
    }
  }
}
