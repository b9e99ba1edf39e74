package io.fireweed.cli.command;

import io.fireweed.format.text.RawWords;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/// What a call has read from standard input and from other pipes, which give their content only
/// once. It is kept in memory, and never written to a disk.
public final class PipedInputs {
  /// The name of standard input on a command line.
  public static final String STANDARD_INPUT = "-";

  private final Map<String, byte[]> contents = new HashMap<>();

  /// {@return whether a name stands for something that no other command could open again}
  public static boolean isPipe(String name) {
    try {
      return name.matches("-|/dev/stdin|/(dev|proc/self)/fd/\\d+")
          || Files.readAttributes(RawWords.path(name), BasicFileAttributes.class).isOther();
    } catch (IOException | InvalidPathException unknown) {
      return false;
    }
  }

  /// {@return the beginning of a pipe, and the same bytes at each later call}
  public synchronized byte[] read(String name, InputStream standardInput, int maxBytes)
      throws IOException {
    byte[] content = contents.get(name);
    if (content == null && name.equals(STANDARD_INPUT)) {
      content = readUpTo(standardInput, maxBytes);
    } else if (content == null) {
      try (InputStream in = Files.newInputStream(RawWords.path(name))) {
        content = readUpTo(in, maxBytes);
      }
    }
    contents.put(name, content);
    return content.clone();
  }

  /// The stream of a file may ask for its position in `readNBytes`, which fails on a pipe.
  private static byte[] readUpTo(InputStream in, int maxBytes) throws IOException {
    return new BufferedInputStream(in).readNBytes(maxBytes);
  }
}
