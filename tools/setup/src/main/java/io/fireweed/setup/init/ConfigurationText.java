package io.fireweed.setup.init;

import io.fireweed.settings.Settings;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.setup.discover.StoreVariables;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The parts that the configurations of all kinds of machines have in common.
///
/// @param hidesSecrets whether the text is a preview, which will be shown instead of written
record ConfigurationText(InitContext context, boolean hidesSecrets) {
  private static final String HIDDEN = "not shown";

  static ConfigurationText forFile(InitContext context) {
    return new ConfigurationText(context, false);
  }

  static ConfigurationText forPreview(InitContext context) {
    return new ConfigurationText(context, true);
  }

  static String requireClusterName(String name) {
    return Settings.folderName(name, "--cluster");
  }

  static String requireMachineId(String id) {
    return Settings.folderName(id, "--machine-id");
  }

  static String machineIdLine(String id) {
    return ConfigurationDraft.line("machine-id", requireMachineId(id));
  }

  static String encryptionSection(Path identityFile) {
    return "encryption:\n"
        + ConfigurationDraft.line("  identity-file", identityFile.toAbsolutePath().normalize());
  }

  String location(String location) {
    return hidesSecrets ? context.caller().findShowable(location).orElse(HIDDEN) : location;
  }

  /// Chooses the shell's variables that the agent needs for some stores, and reports their names.
  Map<String, String> chooseVariables(List<String> locations) {
    Map<String, String> variables = new TreeMap<>();
    Set<String> warnings = new TreeSet<>();
    for (String location : locations) {
      variables.putAll(
          StoreVariables.choose(
              location, context.shell(), StoreVariables.OF_THE_UNITS, warnings::add));
    }
    warnings.forEach(context::warn);
    context.noteVariables(variables.keySet());
    if (hidesSecrets) {
      variables.replaceAll((_, _) -> HIDDEN);
    }
    return variables;
  }

  String environmentSection(List<String> locations) {
    return ConfigurationDraft.environmentSection(chooseVariables(locations));
  }
}
