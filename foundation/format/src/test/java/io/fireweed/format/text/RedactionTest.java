package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class RedactionTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://user:hunter2@proxy:3128/",
        "GET /b?sv=1&sig=hunter2&x=1",
        "X-Amz-Signature=hunter2",
        "rclone::s3,secret_access_key=hunter2,region=a:bucket",
        "rclone::sftp,pass='a hunter2':folder",
        "AGE-SECRET-KEY-1hunter2",
        "link-key: FIREWEED-LINK-KEY-hunter2"
      })
  void aSecretIsKnownByItsForm(String text) {
    assertThat(Redaction.BY_FORM.apply(text)).contains(Redaction.HIDDEN).doesNotContain("hunter2");
  }

  @Test
  void onlyTheValuesOfSecretVariablesAreHidden() {
    Redaction redaction =
        Redaction.of(
            Map.of(
                "AWS_SESSION_TOKEN", "hunter2",
                "AWS_WEB_IDENTITY_TOKEN_FILE", "/run/token",
                "AWS_REGION", "eu-west-1"));

    assertThat(redaction.apply("hunter2 from /run/token for s3://b/p?region=eu-west-1"))
        .isEqualTo("(hidden) from /run/token for s3://b/p?region=eu-west-1");
  }
}
