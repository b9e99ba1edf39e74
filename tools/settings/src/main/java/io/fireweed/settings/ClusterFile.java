package io.fireweed.settings;

import io.fireweed.format.fault.Finding;
import java.nio.file.Path;
import java.util.List;

/// What a [ClusterFolder] says of one cluster.
public sealed interface ClusterFile {
  /// {@return the name of the cluster}
  String name();

  /// @param named the files that its settings name, such as certificates
  record Usable(Settings.Cluster cluster, List<Path> named) implements ClusterFile {
    public Usable {
      named = List.copyOf(named);
    }

    @Override
    public String name() {
      return cluster.name();
    }
  }

  /// @param mistake names the file, and shows no secret
  record Broken(String name, Finding mistake) implements ClusterFile {}
}
