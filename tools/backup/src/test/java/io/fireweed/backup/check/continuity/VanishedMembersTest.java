package io.fireweed.backup.check.continuity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.SeenMembers;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.schema.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class VanishedMembersTest {
  @ParameterizedTest
  @CsvSource({"12345, 123, 2", "123, 1, 2", "12, 1, 1", "123, 12, 0", "12345, 126, 0", "1, 1, 0"})
  void onlyWhatMayBeAnOldCopyCostsASnapshot(String before, String now, int count) {
    Head head =
        Head.begin("00000000000000aa", 1)
            .withMembers(
                new SeenMembers(
                    before
                        .chars()
                        .asLongStream()
                        .boxed()
                        .collect(Collectors.toMap(id -> id, _ -> 0L)),
                    List.of()));
    List<Member> listed =
        now.chars().mapToObj(id -> Member.newBuilder().setID(id).build()).toList();

    assertThat(VanishedMembers.since(head, listed).ids()).hasSize(count);
  }

  @Test
  void snapshotsThatFailDoNotEndTheBackups(@TempDir Path folder) throws IOException {
    VanishedMembers vanished = new VanishedMembers(List.of(new MemberId(7)));
    try (Workspace workspace = new Workspace(folder)) {
      for (int i = 0; i < 5; i++) {
        assertThat(vanished.countTry(workspace)).isTrue();
      }
      assertThat(vanished.countTry(workspace)).isFalse();
      assertThat(new VanishedMembers(List.of(new MemberId(8))).countTry(workspace)).isTrue();
    }
  }
}
