package io.fireweed.settings;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.client.ClientOptions;
import java.nio.file.Path;
import java.util.Optional;

/// What the files of kubeadm say in place of settings. This module does not know how to read them.
///
/// @param client for this machine's member alone
/// @param member without clients
public record ControlPlane(ClientOptions client, Settings.Member member, FileSelection files) {
  /// Reads the folder that `kubeadm:` names.
  @FunctionalInterface
  public interface Reader {
    Reader NONE = _ -> Optional.empty();

    /// {@return nothing if etcd's manifest cannot be read, as on a machine that has lost it}
    Optional<ControlPlane> find(Path folder);
  }
}
