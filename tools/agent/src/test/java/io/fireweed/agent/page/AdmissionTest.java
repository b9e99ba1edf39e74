package io.fireweed.agent.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.net.PortUrl;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpHead;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class AdmissionTest {
  private static Admission page(String token, String... hosts) {
    return new Admission(
        token,
        List.of(hosts),
        new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", 9480),
        Page.Subject.BACKUPS);
  }

  private static String logIn(String token, String host) {
    HttpHead head =
        new HttpHead(
            "GET", "/", Map.of("token", List.of(token)), Map.of("host", List.of(host)), "");
    return page(token)
        .intercept(head)
        .orElseThrow()
        .headers()
        .getOrDefault("Set-Cookie", "")
        .replaceFirst(";.*", "");
  }

  private static int status(Admission page, String host, String cookies) {
    return page.intercept(
            new HttpHead(
                "GET",
                "/api/overview",
                Map.of(),
                Map.of("host", List.of(host), "cookie", List.of(cookies)),
                ""))
        .map(HttpAnswer::status)
        .orElse(200);
  }

  @Test
  void twoPagesForwardedToOneHostKeepTheirLogins() {
    String cookies = logIn("one", "localhost:8001") + "; " + logIn("two", "localhost:8002");
    assertThat(cookies).isEqualTo("fireweed-8001=one; fireweed-8002=two");
    assertThat(status(page("one"), "localhost:8001", cookies)).isEqualTo(200);
    assertThat(status(page("two"), "localhost:8002", cookies)).isEqualTo(200);
    assertThat(status(page("three"), "localhost:8002", cookies)).isEqualTo(401);
  }

  @ParameterizedTest
  @CsvSource({
    "ops.example:8443, ops.example:8443, 200",
    "https://Ops.Example/, ops.example, 200",
    "ops.example., ops.example, 200",
    "bücher.example, xn--bcher-kva.example, 200",
    "fd00:0::1, [fd00::1]:80, 200",
    "[fd00::1]:80, [fd00::1], 200",
    "*.example:80, a.example, 200",
    "*.example, a.b.example, 421",
    "ops.example, other.example, 421",
    "ops.example, localhost/x, 421",
    "'', '', 421"
  })
  void anAllowedHostCountsInAnySpelling(String allowed, String called, int status) {
    assertThat(status(page("t", allowed), called, "fireweed-9480=t")).isEqualTo(status);
  }
}
