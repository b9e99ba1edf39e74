package io.fireweed.cli.fireweed.output;

import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.text.Json;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.value.StoredValue;
import io.fireweed.kubernetes.value.StoredValue.Secrets;

/// Shows the bytes of values, but those of a Secret only with `--show-secrets`.
public record RawValues(Secrets secrets) {
  static final String FLAG = "show-secrets";

  public static Flag flag() {
    return Flag.onOff(FLAG, "show the data of Kubernetes' Secrets");
  }

  /// @param call of a command that has the [#flag]
  public static RawValues of(Invocation call) {
    return new RawValues(call.isOn(FLAG) ? Secrets.SHOWN : Secrets.HIDDEN);
  }

  public boolean hides(Bytes key, Bytes value) {
    return secrets == Secrets.HIDDEN && StoredValue.isSecret(key, value);
  }

  /// {@return the value, or words that stand in for it}
  public Bytes shown(Bytes key, Bytes value) {
    return hides(key, value) ? Bytes.ofUtf8(StoredValue.standIn(value.length())) : value;
  }

  /// Adds `value` and `value_base64` to an open object, or `value_hidden` in their place.
  public void describe(Json json, Bytes key, Bytes value) {
    if (hides(key, value)) {
      json.name("value_hidden").value(true);
    } else {
      KeyPrinter.describe(json, "value", value);
    }
  }
}
