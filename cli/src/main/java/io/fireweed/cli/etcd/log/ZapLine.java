package io.fireweed.cli.etcd.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.JsonQuoting;
import java.time.ZoneId;

/// One line of JSON an event, keys in the order `level`, `ts`, `caller`, `msg`, then the fields.
final class ZapLine extends LineEncoder {
  ZapLine(ZoneId zone, Verbosity verbosity) {
    super(zone, verbosity);
  }

  @Override
  void write(StringBuilder line, ILoggingEvent event, LineParts parts, Verbosity verbosity) {
    StringBuilder time = new StringBuilder();
    parts.time(time, event.getInstant());
    Json json = new Json(JsonQuoting.LOG).beginObject();
    json.name("level").value(LineParts.level(event)).name("ts").value(time.toString());
    json.name("caller").value(LineParts.caller()).name("msg").value(event.getFormattedMessage());
    LineParts.fields(json, event, verbosity);
    line.append(json.end());
  }
}
