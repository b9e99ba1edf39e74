package io.fireweed.cli.packaging;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("packages")
@Tag("release")
class StoreTrainingTest {
  @TempDir Path folder;

  /// A newer client that asks something else would otherwise fail only the build of the packages.
  @Test
  void bothClientsUnderstandEveryAnswerOfTheTrainingBucket() throws IOException {
    Path own = folder.resolve("own");
    TrainingCertificate.main(new String[] {own.toString(), "127.0.0.1"});
    TlsFiles.Identity identity =
        new TlsFiles.Identity(own.resolve("cert.pem"), own.resolve("key.pem"));
    assertThatNoException().isThrownBy(() -> StoreTraining.run(identity));
  }
}
