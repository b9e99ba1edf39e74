package io.fireweed.it.helm;

import io.fireweed.fixtures.ProgramRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The files that the guide's recipe makes.
final class GuideCertificates {
  private GuideCertificates() {}

  /// Makes an authority and a certificate in a folder, and others in its subfolder `new`. The
  /// certificates are also good for 127.0.0.1.
  static void make(Path folder, String namespace) {
    String recipe =
        Namespace.commands("Make a certificate", "")
            .replace("subjectAltName=", "subjectAltName=IP:127.0.0.1,");
    ProgramRun.of(
            List.of(
                "sh",
                "-ec",
                String.join("\n", "cd \"$0\"; rm -f ca.key", recipe, "mkdir new; cd new", recipe),
                folder.toString()),
            Map.of("NAMESPACE", namespace),
            Duration.ofMinutes(5))
        .requireSuccess();
  }
}
