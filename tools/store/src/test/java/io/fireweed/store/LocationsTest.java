package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("stores")
class LocationsTest {
  @ParameterizedTest
  @CsvSource({
    "/absent/aaa-*, /absent/, aaa-*",
    "aaa-*, ., aaa-*",
    "file:aaa-*, file:., aaa-*",
    "file:/absent/*-k8s1/a.db, file:/absent/, *-k8s1/a.db",
    "s3://bucket/aaa-*?region=x, s3://bucket/?region=x, aaa-*",
    "rclone:remote:aaa-*, rclone:remote:, aaa-*"
  })
  void aPatternBeginsWithTheStepThatHasTheFirstStar(String location, String folder, String name) {
    assertThat(Locations.findPattern(location)).contains(new Locations.ObjectPlace(folder, name));
  }

  @Test
  void aStarInABucketAParameterOrAnExistingPathIsNoPattern(@TempDir Path root) throws IOException {
    assertThat(Locations.findPattern("s3://b*/folder")).isEmpty();
    assertThat(Locations.findPattern("s3://bucket/folder?ca=*")).isEmpty();
    assertThat(Locations.findPattern(Files.createDirectory(root.resolve("a*")).toString()))
        .isEmpty();
  }
}
