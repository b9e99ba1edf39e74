package io.fireweed.recovery.settings;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.settings.ConfiguredClusters;
import io.fireweed.settings.Settings;
import java.util.ArrayList;
import java.util.List;

/// Finds the settings of this machine that have no effect, because the configuration has several
/// clusters and none of them is its own.
public final class OwnClusterCheck {
  private OwnClusterCheck() {}

  public static List<Finding> flaws(Settings settings) {
    List<Finding> flaws = new ArrayList<>();
    if (settings.member().isPresent() && settings.configured().own().isEmpty()) {
      flaws.add(
          new Finding(
              Code.GUARD_NOT_ACTIVE,
              "the guard cannot tell which cluster member: belongs to, because the configuration has no section cluster: with one cluster; an old or empty member can start after a recovery",
              "move the settings of this member's cluster into cluster:, and leave the others where they are"));
    }
    if (!settings.files().isEmpty() && settings.configured().own().isEmpty()) {
      flaws.add(
          new Finding(
              Code.FILES_NOT_SAVED,
              "no files are saved: the configuration has no section cluster: with one cluster, and no other cluster gets this machine's files",
              ConfiguredClusters.NAME_OWN_HINT));
    }
    return flaws;
  }
}
