package io.fireweed.recovery.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class LocalQuotaTest {
  @ParameterizedTest
  @CsvSource({
    "quota-backend-bytes: 8589934592, 8589934592",
    "quota-backend-bytes: 8.589934592e+09, 8589934592",
    "quota-backend-bytes: \"0x1000\", 4096",
    "quota-backend-bytes: -1, -1",
    "quota-backend-bytes: 0, 2147483648",
    "listen-client-urls: https://127.0.0.1:2379, 2147483648",
    "quota-backend-bytes: much, 0",
    "color: green, 0"
  })
  void theQuotaOfK3sIsInItsDataDirectory(String line, long expected, @TempDir Path folder)
      throws IOException {
    LocalQuota quota = new LocalQuota(MemberDir.of(folder));
    assertThat(quota.findInDataDirectory()).isEmpty();
    Files.writeString(folder.resolve("config"), "name: m1\n" + line + "\n");
    assertThat(quota.findInDataDirectory().orElse(0L)).isEqualTo(expected);
  }
}
