package io.fireweed.cli.packaging;

import io.fireweed.server.tls.SelfSigned;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.stream.Stream;

/// `TrainingCertificate FOLDER HOST...`: a throw-away certificate for all sides of the training.
final class TrainingCertificate {
  private TrainingCertificate() {}

  static void main(String[] args) throws IOException {
    SelfSigned _ =
        SelfSigned.in(Path.of(args[0]), Stream.of(args).skip(1).toList(), 1, Clock.systemUTC());
  }
}
