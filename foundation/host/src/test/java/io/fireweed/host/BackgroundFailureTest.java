package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredFile;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What fails on another thread reaches the caller.
@Tag("formats")
class BackgroundFailureTest {
  @TempDir Path folder;

  @Test
  void aFailedLastWriteIsThrownByClose() throws IOException {
    DiskFile file = WriteBehind.to(failing());
    file.write(ByteBuffer.allocate(1), 0);
    assertThatThrownBy(file::close).hasMessage("write failed");
  }

  @Test
  void aFailedSyncIsThrownByAwait() throws IOException {
    assertThatThrownBy(new EarlySync(failing())::await).hasMessage("sync failed");
  }

  private DiskFile failing() throws IOException {
    return new LayeredFile(new LocalDisk().create(folder.resolve("file"))) {
      @Override
      public void write(ByteBuffer source, long offset) throws IOException {
        throw new IOException("write failed");
      }

      @Override
      public void forceData() throws IOException {
        throw new IOException("sync failed");
      }
    };
  }
}
