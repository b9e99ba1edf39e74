package io.fireweed.format.v2;

import io.fireweed.format.text.RawWords;
import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;

/// Writes a store as [StoreReader] and etcd read it. Of past events it keeps none, and says so: a
/// client that watches from an earlier index is told to read anew.
public final class StoreWriter {
  private static final int EVENT_SLOTS = 1000;

  private StoreWriter() {}

  public static Bytes write(Store store) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Deque<Iterator<StoreNode>> open = new ArrayDeque<>();
    StringBuilder json = head(new StringBuilder("{\"Root\":"), store.root(), store).append('{');
    open.push(store.root().children().iterator());
    String separator = "";
    while (!open.isEmpty()) {
      if (open.getFirst().hasNext()) {
        StoreNode node = open.getFirst().next();
        head(quote(json.append(separator), node.name).append(':'), node, store);
        json.append(node.isDirectory() ? "{" : "null}");
        separator = node.isDirectory() ? "" : ",";
        if (node.isDirectory()) {
          open.push(node.children().iterator());
        }
      } else {
        open.pop();
        json.append("}}");
        separator = ",";
      }
      out.writeBytes(json.toString().getBytes(StandardCharsets.UTF_8));
      json.setLength(0);
    }
    out.writeBytes(tail(store.index()).getBytes(StandardCharsets.UTF_8));
    return Bytes.of(out.toByteArray());
  }

  private static String tail(long index) {
    return ",\"WatcherHub\":{\"EventHistory\":{\"Queue\":{\"Events\":["
        + String.join(",", Collections.nCopies(EVENT_SLOTS, "null"))
        + "],\"Size\":0,\"Front\":0,\"Back\":0,\"Capacity\":"
        + EVENT_SLOTS
        + "},\"StartIndex\":"
        + (index + 1)
        + ",\"LastIndex\":"
        + index
        + "}},\"CurrentIndex\":"
        + index
        + ",\"CurrentVersion\":2}";
  }

  private static StringBuilder head(StringBuilder json, StoreNode node, Store store) {
    quote(json.append("{\"Path\":"), node.pathFrom(store.root()));
    json.append(",\"CreatedIndex\":").append(node.createdIndex);
    json.append(",\"ModifiedIndex\":").append(node.modifiedIndex);
    json.append(",\"ExpireTime\":\"");
    json.append(node.expiry().map(Instant::toString).orElse(StoreReader.NEVER));
    return quote(json.append("\",\"Value\":"), node.value).append(",\"Children\":");
  }

  private static StringBuilder quote(StringBuilder json, Bytes bytes) {
    json.append('"');
    RawWords.text(bytes.toArray()).codePoints().forEach(point -> escape(json, point));
    return json.append('"');
  }

  private static void escape(StringBuilder json, int point) {
    if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
      json.append(StoreReader.REPLACED);
    } else if (point < ' ') {
      json.append("\\u").append(HexFormat.of().toHexDigits((char) point));
    } else {
      json.append(point == '"' || point == '\\' ? "\\" : "").appendCodePoint(point);
    }
  }
}
