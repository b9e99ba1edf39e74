package io.fireweed.cli.print;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Json;

/// The JSON fields of a finding, which are the same in every command.
public final class FindingJson {
  private FindingJson() {}

  /// Adds `code` and `waiting_can_help` to the open object.
  public static Json addCode(Json json, Code code) {
    return json.name("code")
        .value(code.word())
        .name("waiting_can_help")
        .value(code.canWaitingHelp());
  }

  /// Adds a finding as an object of its own.
  public static Json add(Json json, Finding finding) {
    addCode(json.beginObject(), finding.code()).name("message").value(finding.message());
    if (!finding.hint().isEmpty()) {
      json.name("hint").value(finding.hint().text());
    }
    return json.end();
  }
}
