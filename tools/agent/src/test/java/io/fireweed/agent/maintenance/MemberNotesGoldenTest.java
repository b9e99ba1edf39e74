package io.fireweed.agent.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The notes by which the agents know that every voter has one of them beside it.
@Tag("backup")
class MemberNotesGoldenTest {
  private static final long ID = 0x8e9e05c52164694dL;
  private static final Head EMPTY = Head.begin("0123456789abcdef", 1);

  @Test
  void anIdMatchesItsMemberUnderAnyName() {
    Head head = EMPTY.withNotes("member-id", List.of("8e9e05c52164694d"));
    assertThat(Preconditions.isFromMachineOf(head, ID, "node1-5f3a9c1e")).isTrue();
    assertThat(Preconditions.isFromMachineOf(head, ID, "node1-77b20d4a")).isTrue();
    assertThat(Preconditions.isFromMachineOf(head, ID + 1, "node1-5f3a9c1e")).isFalse();
  }

  @Test
  void aHeadWithoutAnIdMatchesByName() {
    Head head = EMPTY.withNotes("member", List.of("m1"));
    assertThat(Preconditions.isFromMachineOf(head, ID, "m1")).isTrue();
    assertThat(Preconditions.isFromMachineOf(head, ID, "m2")).isFalse();
  }
}
