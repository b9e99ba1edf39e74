package io.fireweed.setup.discover;

import io.fireweed.recovery.control.UnitSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Chooses the variables of the operator's shell that the agent will need to reach a store.
public final class StoreVariables {
  /// The environment file of Fireweed's services.
  public static final Path OF_THE_UNITS = Path.of("/etc/default/fireweed");

  private static final String NETWORK = "|SSL_CERT_(FILE|DIR)|(?i:(https?|no)_proxy)";
  private static final String SESSION = "AWS_SESSION_TOKEN";

  private StoreVariables() {}

  /// {@return whether a variable is for some kind of store, and not for the network}
  public static boolean isOfAStore(String name) {
    return name.matches("(AWS|AZURE|RCLONE)_\\w+");
  }

  /// {@return whether a variable is for the kind of store that a location names}
  public static boolean isOfStoreAt(String location, String name) {
    return isOfAStore(name) && name.matches(namesFor(location));
  }

  /// @param ofTheUnits what this file sets is left out, because the configuration would override it
  public static Map<String, String> choose(
      String location, Map<String, String> shell, Path ofTheUnits, Consumer<String> warnings) {
    Map<String, String> others = new TreeMap<>(shell);
    others.keySet().removeAll(UnitSettings.variablesIn(ofTheUnits).keySet());
    return chooseOverriding(location, others, ofTheUnits, warnings);
  }

  /// {@return the same for a new store, whose variables are to override those of the services}
  public static Map<String, String> chooseOverriding(
      String location, Map<String, String> shell, Path ofTheUnits, Consumer<String> warnings) {
    String names = namesFor(location);
    Map<String, String> chosen = new TreeMap<>(shell);
    chosen.entrySet().removeIf(one -> one.getValue().isEmpty() || !one.getKey().matches(names));
    if (chosen.containsKey(SESSION)) {
      List.of(SESSION, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY").forEach(chosen::remove);
      warnings.accept(
          "this shell's AWS credentials are temporary, so the agent does not get them\nhint: give the machine a role, or put lasting credentials into "
              + ofTheUnits);
    }
    return chosen;
  }

  private static String namesFor(String location) {
    return switch (location.split(":", 2)[0].toLowerCase(Locale.ROOT)) {
      case "s3" -> "AWS_\\w+" + NETWORK;
      case "azblob" -> "AZURE_\\w+" + NETWORK;
      case "rclone" -> "RCLONE_\\w+" + NETWORK;
      default -> "";
    };
  }
}
