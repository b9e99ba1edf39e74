package io.fireweed.archive.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class LookupTest {
  private static Lookup<String> failing(Exception failure) throws IOException {
    return Lookup.read(() -> {
      if (failure instanceof IOException checked) {
        throw checked;
      }
      throw (RuntimeException) failure;
    });
  }

  @Test
  void onlyAMissingFileCountsAsAbsent() throws IOException {
    assertThat(failing(new NoSuchFileException("spool"))).isEqualTo(new Lookup.Absent<>());
    assertThat(failing(new UncheckedIOException(new AccessDeniedException("spool"))))
        .isEqualTo(new Lookup.Unreadable<>("spool: permission denied"));
    assertThat(failing(new UnavailableException("no answer")))
        .isEqualTo(new Lookup.Unreadable<>("no answer"));
    assertThat(failing(new SocketTimeoutException("timed out")))
        .isEqualTo(new Lookup.Unreadable<>("timed out"));
  }

  @Test
  void interruptionsAndDefectsAreNoAnswers() {
    for (Exception failure :
        List.of(
            new InterruptedIOException(),
            new ClosedByInterruptException(),
            new IllegalStateException())) {
      assertThatThrownBy(() -> failing(failure)).isSameAs(failure);
    }
  }

  @Test
  void onlyAnUnreadableSourceIsReported() throws IOException {
    List<String> causes = new ArrayList<>();
    assertThat(Lookup.read(() -> Optional.of("head")).orReport(causes::add)).contains("head");
    assertThat(Lookup.<String>read(Optional::empty).orReport(causes::add)).isEmpty();
    assertThat(failing(new IOException("bad sector")).orReport(causes::add)).isEmpty();
    assertThat(causes).containsExactly("bad sector");
  }
}
