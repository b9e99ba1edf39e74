package io.fireweed.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Writes a file, and names the file if a write fails. The system says only "File too large" or "No
/// space left on device".
public final class NamedOutput extends OutputStream {
  private final Path file;
  private final OutputStream out;

  private NamedOutput(Path file, OutputStream out) {
    this.file = file;
    this.out = out;
  }

  /// Opens a file as [Files#newOutputStream] does.
  public static OutputStream open(Path file, OpenOption... options) throws IOException {
    return new NamedOutput(file, Files.newOutputStream(file, options));
  }

  /// Copies a stream into a new file. {@return the number of bytes}
  public static long copy(InputStream in, Path file) throws IOException {
    try (OutputStream out = open(file, StandardOpenOption.CREATE_NEW)) {
      return in.transferTo(out);
    }
  }

  /// {@return the failure with the file's name, unless its type says more than that of any failure}
  public static IOException named(Path file, IOException failure) {
    return failure.getClass() == IOException.class
            && !String.valueOf(failure.getMessage()).startsWith("/")
        ? new IOException(file + ": " + failure.getMessage(), failure)
        : failure;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException failure) {
      throw named(file, failure);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      out.close();
    } catch (IOException failure) {
      throw named(file, failure);
    }
  }
}
