package io.fireweed.server.metrics;

import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.net.metrics.Histogram;
import io.fireweed.net.metrics.MetricFamily;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// How long it takes to apply each kind of request: `etcd_server_apply_duration_seconds`.
///
/// A request's kind is the number of its field in `InternalRaftRequest`; its name there, in Go's
/// writing, is the label `op`. A series is there as soon as it has a value, as in etcd.
///
/// For one thread.
public final class ApplyTimes {
  private static final String PRESENT = "v3";
  private static final String NUMBER = "_FIELD_NUMBER";
  private static final int OLD_STORE = InternalRaftRequest.V2_FIELD_NUMBER;

  private final MetricFamily<Histogram> family;
  private final Map<Integer, Histogram> good = new HashMap<>();
  private final Map<Integer, Histogram> bad = new HashMap<>();

  ApplyTimes(MetricFamily<Histogram> family) {
    this.family = family;
  }

  /// Records that a request was carried out.
  ///
  /// @param field its kind; 0 if it is none
  public void succeeded(int field, double seconds) {
    good.computeIfAbsent(field, kind -> series(kind, "true")).observe(seconds);
  }

  /// Records that a request was refused.
  ///
  /// @param field its kind; 0 if it is none
  public void failed(int field, double seconds) {
    bad.computeIfAbsent(field, kind -> series(kind, "false")).observe(seconds);
  }

  private Histogram series(int field, String success) {
    return field == OLD_STORE
        ? family.with("PUT", success, "v2")
        : family.with(operation(field), success, PRESENT);
  }

  /// By the generated constants: the message's descriptor would load those of the whole protocol,
  /// while a member applies its first entry.
  private static String operation(int field) {
    try {
      for (Field constant : InternalRaftRequest.class.getFields()) {
        if (constant.getName().endsWith(NUMBER) && constant.getInt(null) == field) {
          return goName(constant.getName().replace(NUMBER, ""));
        }
      }
      return "unknown";
    } catch (IllegalAccessException e) {
      throw new LinkageError("a public constant cannot be read", e);
    }
  }

  private static String goName(String constant) {
    StringBuilder name = new StringBuilder();
    for (String word : constant.split("_")) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }
}
