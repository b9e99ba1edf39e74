package io.fireweed.it.node.disks;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ProcessWords;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.MessageDigestSpi;
import java.security.Provider;
import java.security.Security;
import java.util.concurrent.atomic.AtomicLong;

/// Runs `fireweed`, and prints at its end how many bytes the process has written, by the kernel's
/// count, and has fed to SHA-256.
public final class CountedFireweed {
  private static final AtomicLong DIGESTED = new AtomicLong();

  private CountedFireweed() {}

  public static void main(String[] words) throws IOException {
    Security.insertProviderAt(new Counting(), 1);
    int code =
        new CommandLine(Fireweed.program(), Dialect.FIREWEED, Terminal.system())
            .run(ProcessWords.typed(words));
    System.err.println(Files.readString(Path.of("/proc/self/io")) + "digested: " + DIGESTED);
    System.exit(code);
  }

  private static final class Counting extends Provider {
    private static final long serialVersionUID = 1;

    Counting() {
      super("counting", "1", "counts the input of SHA-256");
      put("MessageDigest.SHA-256", Sha256.class.getName());
    }
  }

  /// The JDK's digest, behind a counter.
  public static final class Sha256 extends MessageDigestSpi {
    private final MessageDigest real;

    public Sha256() throws GeneralSecurityException {
      real = MessageDigest.getInstance("SHA-256", "SUN");
    }

    @Override
    protected int engineGetDigestLength() {
      return real.getDigestLength();
    }

    @Override
    protected void engineUpdate(byte input) {
      engineUpdate(new byte[] {input}, 0, 1);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
      DIGESTED.addAndGet(length);
      real.update(input, offset, length);
    }

    @Override
    protected byte[] engineDigest() {
      return real.digest();
    }

    @Override
    protected void engineReset() {
      real.reset();
    }
  }
}
