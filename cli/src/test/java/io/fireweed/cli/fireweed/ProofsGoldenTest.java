package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Proofs and checksums are read by every later release. The recorded file is never replaced.
///
/// Three members of etcd 3.6.14 gave a base at revision 37, and were compacted at the deletions 39,
/// 42 and 45, each of which lies inside a segment. The last revision is 46.
@Tag("restore")
class ProofsGoldenTest extends BackupScene {
  @BeforeEach
  void unpack() throws IOException {
    RecordedFiles.unpack("repository-1-proofs.zip", folder);
    repo = new BackedUp(folder.resolve("plain"));
  }

  @Test
  void revisionsUpToTheLastProofAreProven() throws IOException {
    assertThat(repo.files("checksum-")).isNotEmpty();
    assertThat(repo.verify().requireExit(0).out()).contains("37 to 42");
    assertThat(repo.run("points", "").requireExit(0).out()).contains("37 to 42");
    assertThat(repo.ls("proven").requireExit(0).err()).contains("revision 42");
    assertThat(repo.ls("rev:40").requireExit(0).err()).contains("complete and confirmed");
    assertThat(repo.ls("rev:43").requireExit(0).err()).doesNotContain("complete and confirmed");
  }

  @Test
  void aDamagedProofCostsNoPoint() throws IOException {
    Files.write(repo.files("proof-").getLast(), new byte[] {1});
    repo.verify().requireExit(3);
    assertThat(repo.ls("rev:42").requireExit(0).err()).doesNotContain("complete and confirmed");
  }
}
