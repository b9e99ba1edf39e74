package io.fireweed.agent.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.InheritedVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class MailboxTest {
  public static void main(String[] arguments) throws IOException {
    new Mailbox(Path.of(arguments[0])).open(Instant.now()).close();
  }

  @Test
  void anAgentTakesOverTheLockOfAnotherUserAndShowsThatItIsNew(@TempDir Path volume)
      throws IOException {
    new Mailbox(volume).open(Instant.EPOCH).close();
    InheritedVolume.giveAway(volume);

    InheritedVolume.run(MailboxTest.class, volume, Map.of()).requireSuccess();

    assertThat(Files.getLastModifiedTime(volume.resolve("agent/lock")).toMillis()).isPositive();
  }
}
