package io.fireweed.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.net.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
class EtcdctlFlagsTest {
  @Test
  void certificatesAndTheUserAreNamedButNoPassword() {
    TlsFiles.Identity own = new TlsFiles.Identity(Path.of("/pki/a.crt"), Path.of("/pki/a.key"));
    ClientOptions options =
        ClientOptions.of("https://a:2379", "https://b:2379")
            .withTls(new TlsFiles(Optional.of(Path.of("/my pki/ca.crt")), Optional.of(own)))
            .withLogin(new UserLogin("root", "hunter2"));

    assertThat(EtcdctlFlags.of(options, options.endpoints()))
        .isEqualTo(
            "--endpoints https://a:2379,https://b:2379 --cacert '/my pki/ca.crt' --cert /pki/a.crt --key /pki/a.key --user root");
  }
}
