package io.fireweed.cli.command;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Standard output, which ends the program when its reader has gone. Other failures are told at the
/// end: the work may be worth finishing.
final class PipedOutput extends OutputStream {
  private static final Path STANDARD_OUTPUT = Path.of("/proc/self/fd/1");

  private final OutputStream out;
  private final Path link;

  PipedOutput(OutputStream out) {
    this(out, STANDARD_OUTPUT);
  }

  /// @param link names what `out` writes to, as `/proc` does
  PipedOutput(OutputStream out, Path link) {
    this.out = out;
    this.link = link;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    try {
      out.write(bytes, from, count);
    } catch (IOException failure) {
      if (isPipe()) {
        throw new ReaderGoneException(failure);
      }
      throw failure;
    }
  }

  boolean isDiscarded() {
    return leadsTo("/dev/null");
  }

  /// The message of the failure depends on the language; a pipe fails for no other reason.
  private boolean isPipe() {
    return leadsTo("(pipe|socket):.*");
  }

  private boolean leadsTo(String pattern) {
    try {
      return Files.readSymbolicLink(link).toString().matches(pattern);
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }
}
