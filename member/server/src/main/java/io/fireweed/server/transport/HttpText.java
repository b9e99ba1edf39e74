package io.fireweed.server.transport;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The head of a request or an answer of HTTP/1.1.
///
/// Limits: [#MAX_BYTES] for all of it.
///
/// Source: RFC 9112.
///
/// @param first the first line
/// @param headers names in lower case, values in order of appearance
record HttpText(String first, Map<String, List<String>> headers) {
  static final int MAX_BYTES = 64 << 10;

  HttpText {
    headers = Map.copyOf(headers);
  }

  /// {@return the next head, or nothing if the other side ended before its first byte}
  ///
  /// @throws MalformedException if the bytes are no such head
  static Optional<HttpText> read(InputStream in) throws IOException {
    int first = in.read();
    if (first < 0) {
      return Optional.empty();
    }
    LineReader lines = new LineReader(in, first);
    String line = lines.next();
    // Old clients may send an empty line after a body.
    while (line.isEmpty()) {
      line = lines.next();
    }
    Map<String, List<String>> headers = new HashMap<>();
    for (String each = lines.next(); !each.isEmpty(); each = lines.next()) {
      int colon = each.indexOf(':');
      if (colon <= 0 || each.charAt(colon - 1) == ' ' || each.charAt(0) == ' ') {
        throw new MalformedException("malformed header line");
      }
      headers
          .computeIfAbsent(
              each.substring(0, colon).toLowerCase(Locale.ROOT), ignored -> new ArrayList<>())
          .add(each.substring(colon + 1).strip());
    }
    headers.replaceAll((ignored, values) -> List.copyOf(values));
    return Optional.of(new HttpText(line, headers));
  }

  /// {@return the first value of a header}
  ///
  /// @param name in lower case
  Optional<String> header(String name) {
    List<String> values = headers.get(name);
    return values == null ? Optional.empty() : Optional.of(values.getFirst());
  }

  /// {@return whether a header lists `word`, in whatever capitals}
  boolean lists(String name, String word) {
    return headers.getOrDefault(name, List.of()).stream()
        .flatMap(value -> List.of(value.split(",")).stream())
        .anyMatch(value -> value.strip().equalsIgnoreCase(word));
  }

  /// {@return the declared length of the body, if there is one}
  Optional<Long> contentLength() throws MalformedException {
    Optional<String> text = header("content-length");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    String digits = text.get();
    boolean isNumber = !digits.isEmpty() && digits.length() <= 18;
    isNumber &= digits.chars().allMatch(c -> c >= '0' && c <= '9');
    if (!isNumber || headers.getOrDefault("content-length", List.of()).size() != 1) {
      throw new MalformedException("bad Content-Length");
    }
    return Optional.of(Long.parseLong(digits));
  }

  /// The bytes are no HTTP.
  static final class MalformedException extends IOException {
    private static final long serialVersionUID = 1;

    MalformedException(String what) {
      super("malformed HTTP: " + what);
    }
  }

  private static final class LineReader {
    private final InputStream in;
    private int ahead;
    private int left = MAX_BYTES;

    LineReader(InputStream in, int first) {
      this.in = in;
      this.ahead = first;
    }

    String next() throws IOException {
      StringBuilder line = new StringBuilder();
      int value = ahead >= 0 ? ahead : in.read();
      ahead = -1;
      while (value != '\n') {
        if (value < 0) {
          throw new EOFException("unexpected EOF");
        }
        if (--left <= 0) {
          throw new MalformedException("a head of more than " + MAX_BYTES + " bytes");
        }
        line.append((char) value);
        value = in.read();
      }
      if (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
        line.setLength(line.length() - 1);
      }
      return line.toString();
    }
  }

  /// {@return the bytes of a head; the empty line behind it is among them}
  ///
  /// @param headers in the capitals in which they shall leave
  static byte[] write(String first, Map<String, String> headers) {
    StringBuilder text = new StringBuilder(first).append("\r\n");
    headers.forEach(
        (name, value) -> text.append(name).append(": ").append(clean(value)).append("\r\n"));
    return text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  /// A line end in a value would begin another header.
  private static String clean(String value) {
    return value.replace('\r', ' ').replace('\n', ' ');
  }
}
