package io.fireweed.it.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An input that has several pages, records or files, with a mark between them. Unlike with lengths
/// or fixed places, a byte that the fuzzer inserts into one part leaves the others whole.
final class Parts {
  private static final String MARK = "\u00fe|\u00fe";
  private static final Pattern MARKS = Pattern.compile(MARK, Pattern.LITERAL);

  private Parts() {}

  static byte[] join(List<byte[]> parts) {
    return parts.stream()
        .map(part -> new String(part, StandardCharsets.ISO_8859_1))
        .collect(Collectors.joining(MARK))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /// {@return at least one part, and at most `maxCount`}
  static List<byte[]> split(byte[] input, int maxCount) {
    return Stream.of(MARKS.split(new String(input, StandardCharsets.ISO_8859_1), maxCount))
        .map(part -> part.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }
}
