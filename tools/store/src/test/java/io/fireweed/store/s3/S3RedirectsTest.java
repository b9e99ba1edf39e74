package io.fireweed.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.RefusedException;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which addresses a request may follow. These tests only compare texts, and send nothing.
@Tag("stores")
class S3RedirectsTest {
  private static final URI ASKED = URI.create("https://etcd.s3.amazonaws.com/a%20b?uploads");

  private final S3Redirects redirects = new S3Redirects("etcd");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcd.s3-us-west-2.amazonaws.com",
        "etcd.s3.eu-central-1.amazonaws.com",
        "etcd.s3.dualstack.us-gov-west-1.amazonaws.com"
      })
  void theBucketsOtherHostsAtAmazonAreTrusted(String host) {
    assertThat(redirects.requireTrusted(ASKED, "https://" + host + "/a%20b")).hasHost(host);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://etcd.s3.amazonaws.com/a%20b",
        "https://other.s3.amazonaws.com/a%20b",
        "https://etcd.s3-other.s3.amazonaws.com/a%20b",
        "https://s3-x.us-east-1.elb.amazonaws.com/a%20b",
        "https://etcd.s3.amazonaws.com.invalid/a%20b",
        "https://etcd.s3.amazonaws.com@other.invalid/a%20b?sig=hunter2",
        "https://etcd.s3.amazonaws.com/login",
        "file:/a%20b",
        "no address"
      })
  void othersAreRefused(String location) {
    assertThatThrownBy(() -> redirects.requireTrusted(ASKED, location))
        .isInstanceOf(RefusedException.class)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void anotherStoreCannotRedirectToAmazon() {
    assertThatThrownBy(() ->
            redirects.requireTrusted(
                URI.create("https://store.invalid/a"), "https://etcd.s3.amazonaws.com/a"))
        .isInstanceOf(RefusedException.class);
  }
}
