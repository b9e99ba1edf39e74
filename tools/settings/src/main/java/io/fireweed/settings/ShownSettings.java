package io.fireweed.settings;

import io.fireweed.format.text.Redaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// A configuration without its secrets, for a bug report. Comments are left out, because anything
/// may stand in them.
///
/// @param redaction knows the secrets, and hides them in other texts too
public record ShownSettings(String text, Redaction redaction) {
  /// Matches folded names. A shell command may have a password among its words.
  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(?!.*file$)(.*(pass|key).*|env|environment|webhook|heartbeat|start|stop|command)");

  /// A location with a login, or with options of rclone. No store accepts it, which may be the very
  /// reason for the report.
  private static final Pattern LOCATION_WITH_SECRET =
      Pattern.compile("(?is)\\w+://[^/]*:.*@.*|rclone::?[^:]*,.*");

  /// @throws RefusedException if the file has a mistake, since a secret may then stand anywhere
  public static ShownSettings of(Path file, Map<String, String> environment) throws IOException {
    Section top = SettingsFile.top(file, environment);
    Settings settings = SettingsFile.read(top, ControlPlane.Reader.NONE);
    List<String> secrets = new ArrayList<>();
    settings
        .clusters()
        .forEach(
            cluster -> cluster.client().login().ifPresent(login -> secrets.add(login.password())));
    Object shown = copy(top.whole(), false, secrets);
    Redaction redaction = Redaction.of(settings.environment()).with(secrets);
    DumpSettings style =
        DumpSettings.builder()
            .setSchema(new CoreSchema())
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setSplitLines(false)
            .build();
    return new ShownSettings(redaction.apply(new Dump(style).dumpToString(shown)), redaction);
  }

  private static Object copy(Setting setting, boolean isSecret, List<String> secrets) {
    if (setting.node() instanceof SequenceNode list) {
      return list.getValue().stream()
          .map(item -> copy(setting.at("", item), isSecret, secrets))
          .toList();
    }
    if (setting.node() instanceof MappingNode mapping) {
      Map<String, Object> all = new LinkedHashMap<>();
      for (NodeTuple pair : mapping.getValue()) {
        String name = setting.at("", pair.getKeyNode()).literal();
        Setting value = setting.at(name, pair.getValueNode());
        if (!value.isAbsent()) {
          all.put(name, copy(value, isSecret || holdsSecret(name, value), secrets));
        }
      }
      return all;
    }
    if (!isSecret && !LOCATION_WITH_SECRET.matcher(setting.literal()).matches()) {
      return setting.literal();
    }
    secrets.add(setting.literal());
    setting.variables().forEach(name -> secrets.add(setting.environment().getOrDefault(name, "")));
    return Redaction.HIDDEN;
  }

  /// A user may be given as `name:password`.
  private static boolean holdsSecret(String name, Setting value) {
    String folded = Section.folded(name);
    return SECRET_NAME.matcher(folded).matches()
        || (folded.equals("user") && value.literal().contains(":"));
  }
}
