package io.fireweed.backup.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.StatusResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class ReportedSizesTest {
  @ParameterizedTest
  @CsvSource({
    "3.5.30, 0, 0, 0",
    "3.5.30, 0, 500, 500",
    "3.6.0-alpha.0, 0, 500, 500",
    "3.6.0, 0, 0, 2147483648",
    "3.6.5, 0, 0, 2147483648",
    "3.6.5, 700, 0, 700",
    "3.6.14, -1, 0, -1"
  })
  void onlyEarlyReleasesOf36MeanTheUsualQuotaByZero(
      String version, long reported, long metric, long expected) {
    StatusResponse status =
        StatusResponse.newBuilder().setVersion(version).setDbSizeQuota(reported).build();
    assertThat(ReportedSizes.quotaBytes(status, () -> metric)).isEqualTo(expected);
  }
}
