package io.fireweed.it.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.kubernetes.value.StoredValue;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Stored values of any kind with every field that the build knows. No API server would accept
/// them, but it does not validate what it reads from etcd.
final class FilledMessages {
  private final Map<String, List<String>> fields = new HashMap<>();

  /// Texts, numbers and switches are set, or zero, or absent.
  enum Scalars {
    SET,
    ZERO,
    ABSENT
  }

  FilledMessages() throws IOException {
    try (InputStream in = StoredValue.class.getResourceAsStream("messages.txt")) {
      for (String line : new String(in.readAllBytes(), UTF_8).split("\n")) {
        List<String> words = List.of(line.split(" "));
        fields.put(words.getFirst(), words.subList(1, words.size()));
      }
    }
  }

  boolean knows(String apiVersion, String kind) {
    return fields.containsKey(type(apiVersion, kind));
  }

  /// @param depth how deep messages are nested; those below are left out
  Bytes value(String apiVersion, String kind, ProtoWriter metadata, Scalars scalars, int depth) {
    // A message that comes twice is merged, and the later texts win.
    ProtoWriter object = message(type(apiVersion, kind), scalars, depth).message(1, metadata);
    return Bytes.ofUtf8("k8s\0")
        .plus(
            new ProtoWriter()
                .message(1, new ProtoWriter().utf8(1, apiVersion).utf8(2, kind))
                .message(2, object)
                .toBytes());
  }

  private static String type(String apiVersion, String kind) {
    String withGroup = apiVersion.contains("/") ? apiVersion : "core/" + apiVersion;
    String type =
        withGroup.replace("internal.apiserver", "apiserverinternal").replaceFirst("(\\..*)?/", ".")
            + "."
            + kind;
    // These are read with the fields of v1.
    return type.replaceFirst(
        "^(resource|networking)\\.v1beta(2|1(?=\\.(IPAddress|ServiceCIDR)))", "$1.v1");
  }

  private ProtoWriter message(String type, Scalars scalars, int depth) {
    ProtoWriter message = new ProtoWriter();
    for (String field : fields.get(type)) {
      String[] parts = field.split(":");
      int number = Integer.parseInt(parts[0]);
      String inner = parts[2].replaceFirst("[*=]", "");
      if (inner.contains(".") ? depth == 0 : scalars == Scalars.ABSENT) {
        continue;
      }
      if (parts[2].startsWith("=")) {
        message.message(number, put(new ProtoWriter().utf8(1, "key"), 2, inner, scalars, depth));
      } else {
        put(message, number, inner, scalars, depth);
      }
    }
    return message;
  }

  private ProtoWriter put(
      ProtoWriter message, int number, String type, Scalars scalars, int depth) {
    boolean isSet = scalars == Scalars.SET;
    ProtoWriter inner = new ProtoWriter();
    return switch (type) {
      case "string", "bytes" -> message.utf8(number, isSet ? "text" + number : "");
      case "bool" -> message.varint(number, isSet ? 1 : 0);
      case "int32", "int64" -> message.varint(number, isSet ? number : 0);
      case "meta.v1.Time", "meta.v1.MicroTime" ->
          message.message(number, isSet ? inner.varint(1, 1_000_000_000).varint(2, 7000) : inner);
      case "api.resource.Quantity" -> message.message(number, inner.utf8(1, isSet ? "5Mi" : "0"));
      case "util.intstr.IntOrString" ->
          message.message(number, isSet ? inner.varint(1, 1).utf8(3, "text") : inner);
      case "meta.v1.FieldsV1", "pkg.runtime.RawExtension" ->
          message.message(number, isSet ? inner.utf8(1, "{\"f:a\":{}}") : inner);
      default -> message.message(number, message(type, scalars, depth - 1));
    };
  }
}
