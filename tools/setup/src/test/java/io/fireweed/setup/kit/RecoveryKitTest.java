package io.fireweed.setup.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.restore.repository.KitText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class RecoveryKitTest {
  @TempDir Path folder;

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void locationsAreFoundAmongVeryManyBlanksAndEmptyLines() throws IOException {
    String wide = "/a" + " ".repeat(400_000) + "b";
    String text =
        "\n".repeat(400_000)
            + "# A kit\r\n> # Repository: s3://bucket/prod \r\n"
            + "# Second repository, if that is lost: "
            + wide;

    assertThat(
            RecoveryKit.locationsIn(KitText.read(Files.writeString(folder.resolve("kit"), text))))
        .containsExactly("s3://bucket/prod", wide);
  }
}
