package io.fireweed.setup.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("operation")
class RecoveryKitTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"UTF-8, 0", "UTF-8, 4", "UTF-16, 0", "UTF-16, 4", "UTF-16LE, 0", "UTF-16BE, 0"})
  void aKitOpensInEveryFormInWhichItWasEverAccepted(String charset, int zeros) {
    String text =
        "#\u00a0Repository: /mnt/größe/я\r\nAGE\u2011SECRET\u2011KEY\u2011\u200b1ABC\r\n"
            + "\0".repeat(zeros);

    KitText kit = KitText.of("kit", text.getBytes(Charset.forName(charset)));

    assertThat(RecoveryKit.locationsIn(kit)).containsExactly("/mnt/größe/я");
    assertThat(kit.keys().identities()).containsExactly("AGE-SECRET-KEY-1ABC");
  }

  @Test
  void aKitForOwnKeysIsRecognisedWithTheAdviceOfEarlierReleases() throws IOException {
    WritingKeys keys = new WritingKeys(List.of(Keys.newPair().recipient()), Keys.newLinkKey());
    RecoveryKit kit =
        new RecoveryKit(
            List.of("file:/r"), Optional.of(keys), Optional.empty(), RecoveryKit.Setup.ANY_ETCD);
    String text = kit.text("kit");
    assertThat(text).doesNotContain("cat KEYFILE").endsWith("--identity KEYFILE --identity kit\n");
    String former =
        text.substring(0, text.indexOf("Do not add it."))
            + "Before a restore, add that of a recipient:\n#   cat KEYFILE >>kit\n";
    Path file = Files.writeString(folder.resolve("kit"), former);

    kit.writeTo(file);

    assertThat(file).hasContent(former);
  }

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
