package io.fireweed.store.rclone;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.Json;
import io.fireweed.store.remote.Remote;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The remote control protocol of rclone.
record RcloneCalls(RcloneProcess process) {
  static final String MEND_CONFIGURATION =
      "correct that file, and save it as UTF-8; if it is encrypted, set RCLONE_CONFIG_PASS. Then try: rclone listremotes";

  private static final JsonFactory JSON = new JsonFactory();
  private static final Pattern FORBIDDEN =
      Pattern.compile(
          "(?i)permission.denied|access.?denied|forbidden|unauthorized|unable to authenticate"
              + "|read-only file|: 40[13][ ,]|ExpiredToken|invalid_grant|is a file not a dir");

  /// {@return the plain values of the answer by their names, at whatever depth; nothing if a file
  /// or folder is not there}
  Optional<Map<String, String>> call(String method, Map<String, String> arguments)
      throws IOException {
    Map<String, String> values = new HashMap<>();
    return call(method, arguments, values::putAll) ? Optional.of(values) : Optional.empty();
  }

  /// The same for a long answer, whose values are handed over at the end of each object.
  boolean call(String method, Map<String, String> arguments, Consumer<Map<String, String>> objects)
      throws IOException {
    HttpURLConnection request = process.request(method);
    request.setRequestProperty("Content-Type", "application/json");
    request.setDoOutput(true);
    Json body = new Json().beginObject();
    arguments.forEach((name, value) -> body.name(name).value(value));
    try (OutputStream out = request.getOutputStream()) {
      out.write(body.end().toString().getBytes(StandardCharsets.UTF_8));
    }
    if (!isFound(request)) {
      return false;
    }
    parse(request.getInputStream(), objects);
    return true;
  }

  Optional<Remote.Download> read(String place, String name, long offset, Duration timeout)
      throws IOException {
    HttpURLConnection request = process.request("[" + place + "]/" + name);
    request.setReadTimeout((int) timeout.toMillis());
    if (offset > 0) {
      request.setRequestProperty("Range", "bytes=" + offset + "-");
    }
    if (!isFound(request)) {
      return Optional.empty();
    }
    long size =
        Remote.Download.size(
            offset, request.getContentLengthLong(), request.getHeaderField("Content-Range"));
    return Optional.of(
        new Remote.Download(
            request.getInputStream(), size, Long.toString(request.getLastModified())));
  }

  /// The status alone does not tell: rclone also answers 404 for an object that it cannot open.
  private static boolean isFound(HttpURLConnection request) throws IOException {
    if (request.getResponseCode() / 100 == 2) {
      return true;
    }
    Map<String, String> answer = new HashMap<>();
    try (InputStream body = request.getErrorStream()) {
      byte[] text = body == null ? new byte[0] : body.readAllBytes();
      if (text.length > 0 && text[0] == '{') {
        parse(new ByteArrayInputStream(text), answer::putAll);
      }
    }
    String error = answer.getOrDefault("error", "it is there, but cannot be read");
    if (error.matches(
        "(?s).*((object|directory) not found|is a directory not a file|not a regular file)")) {
      return false;
    }
    throw new IOException(error);
  }

  private static void parse(InputStream in, Consumer<Map<String, String>> objects)
      throws IOException {
    try (JsonParser parser = JSON.createParser(in)) {
      Map<String, String> values = new HashMap<>();
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.END_OBJECT) {
          objects.accept(values);
          values.clear();
        } else if (token.isScalarValue() && parser.currentName() != null) {
          values.put(parser.currentName(), parser.getText());
        }
      }
    }
  }

  static Fault translate(Exception failure) {
    String text = "rclone: " + RcloneProcess.tellable(String.valueOf(failure.getMessage()));
    if (text.contains("find section in config")) {
      return new RefusedException(
          Code.STORAGE_MISCONFIGURED,
          "this remote is not in rclone.conf",
          "see rclone listremotes, as the same user; RCLONE_CONFIG names another file");
    }
    if (text.toLowerCase(Locale.ROOT).contains("load config file")) {
      return new RefusedException(text, MEND_CONFIGURATION);
    }
    return FORBIDDEN.matcher(text).find()
        ? new RefusedException(
            text, "check the remote's path, credentials and rights with rclone lsd")
        : new UnavailableException(text);
  }
}
