package io.fireweed.server.config;

import io.fireweed.server.config.FeatureGates.Gate;
import io.fireweed.server.config.FeatureGates.Stage;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/// The value of `--feature-gates`: `A=true,B=false`.
final class GateText {
  private GateText() {}

  /// {@return the gates as the text switches them}
  static FeatureGates parse(String text) {
    Map<Gate, Boolean> given = new EnumMap<>(Gate.class);
    // What all gates of a stage are told comes before what one gate is told.
    ListText.parts(text).forEach(part -> switchStage(given, part));
    ListText.parts(text).forEach(part -> switchOne(given, part));
    return new FeatureGates(given);
  }

  private static void switchStage(Map<Gate, Boolean> given, String part) {
    Optional<Stage> stage = stage(name(part));
    if (stage.isEmpty()) {
      return;
    }
    boolean wanted = wanted(part);
    for (Gate gate : Gate.values()) {
      if (gate.stage() == stage.get()) {
        given.put(gate, wanted);
      }
    }
  }

  private static void switchOne(Map<Gate, Boolean> given, String part) {
    String name = name(part);
    if (part.isEmpty() || stage(name).isPresent()) {
      return;
    }
    boolean wanted = wanted(part);
    for (Gate gate : Gate.values()) {
      if (gate.text().equals(name)) {
        given.put(gate, wanted);
        return;
      }
    }
    throw new BadSettingException("unrecognized feature gate: " + name);
  }

  private static Optional<Stage> stage(String name) {
    return switch (name) {
      case "AllAlpha" -> Optional.of(Stage.ALPHA);
      case "AllBeta" -> Optional.of(Stage.BETA);
      default -> Optional.empty();
    };
  }

  private static String name(String part) {
    int equals = part.indexOf('=');
    return (equals < 0 ? part : part.substring(0, equals)).strip();
  }

  private static boolean wanted(String part) {
    int equals = part.indexOf('=');
    if (equals < 0) {
      throw new BadSettingException("missing bool value for " + part);
    }
    String value = part.substring(equals + 1).strip();
    try {
      return GoText.bool(value);
    } catch (BadSettingException e) {
      throw new BadSettingException(
          "invalid value of "
              + name(part)
              + "="
              + value
              + ", err: strconv.ParseBool: parsing \""
              + value
              + "\": invalid syntax");
    }
  }
}
