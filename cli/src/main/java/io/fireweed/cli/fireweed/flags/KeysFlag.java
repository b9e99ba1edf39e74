package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.settings.Settings;

/// The flag `--keys-elsewhere`, which does for one call what `cluster.api-server-keys` does.
public final class KeysFlag {
  public static final String NAME = "keys-elsewhere";

  private KeysFlag() {}

  public static Flag flag() {
    return Flag.onOff(
        NAME, "the keys of Kubernetes' encrypted Secrets are kept outside the backups");
  }

  /// {@return a configured cluster, as the flag changes it}
  public static Settings.Cluster applyTo(Invocation call, Settings.Cluster cluster) {
    return isOn(call) ? cluster.withKeysElsewhere() : cluster;
  }

  public static boolean isOn(Invocation call) {
    return call.isGiven(NAME) && call.isOn(NAME);
  }
}
