package io.fireweed.it.kubernetes;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.undo.Desk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs commands with a configuration for a [ControlPlane]. Its repository is encrypted, and also
/// saves the file [#keyFile].
record Operator(Path folder, Desk desk) {
  static Operator configure(Path folder, ControlPlane plane, Desk desk) throws IOException {
    Keys.Pair pair = Keys.newPair();
    Files.writeString(folder.resolve("kit"), pair.identity());
    Files.writeString(
        folder.resolve("fireweed.yaml"),
        """
        repository: repo
        machine-id: m1
        cluster: {name: prod, endpoints: '%s'}
        backup: {same-disk: accept, work-dir: work}
        encryption: {recipients: [%s], link-key: %s, identity-file: kit}
        files: [keys.yaml]
        member: {name: %s, data-dir: '%s', stop: 'true', start: 'true'}
        """
            .formatted(
                plane.etcd().clientUrl(),
                pair.recipient(),
                Keys.newLinkKey(),
                plane.etcd().member().name(),
                plane.etcd().dataDirectory()));
    Files.createDirectories(folder.resolve("repo"));
    return new Operator(folder, desk);
  }

  Path keyFile() {
    return folder.resolve("keys.yaml");
  }

  /// @param words parted by blanks
  ProgramRun fireweed(String words) {
    return desk.fireweed(List.of((words + " -c " + folder.resolve("fireweed.yaml")).split(" ")));
  }

  ProgramRun putBack(String words) {
    return fireweed("put-back %s --confirm --undo-file %s".formatted(words, desk.newFile()));
  }
}
