package io.fireweed.restore.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("restore")
class MembersFileTest {
  @Test
  void aFileNamesTokenMembersAndDirectories() {
    MembersFile file =
        MembersFile.parse(
            """
            token: prod
            members:
              - name: m1
                peerURLs: [http://10.0.0.1:2380]
                dir: /var/lib/etcd
                walDir: /fast/wal
              - name: m2
                peerURLs:
                  - http://10.0.0.2:2380
            """,
            "members.yaml");
    assertThat(file.token()).contains("prod");
    assertThat(file.members()).hasSize(2);
    assertThat(file.members().getFirst().dir()).contains(Path.of("/var/lib/etcd"));
    assertThat(file.members().getFirst().walDir()).contains(Path.of("/fast/wal"));
    assertThat(file.members().getLast().dir()).isEmpty();
    assertThat(file.initialCluster())
        .hasToString("m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '\u0001',
      value = {
        "tokn: x; expected one of [members, token], found \"tokn\"",
        "members: []; the list of members is empty",
        "members: {}; members expected a list, found \"{}\"",
        "members: [{nam: a}]; expected one of [dir, name, peerURLs, walDir], found \"nam\"",
        "members: [{peerURLs: [http://h:1]}]; members[0]: name is missing",
        "members: [{name: a}]; members[0]: peerURLs expected a list, found nothing",
        "members: [{name: a, peerURLs: []}]; peerURLs needs at least one URL",
        "members: [{name: a, peerURLs: [7]}]; peerURLs expected a text, found \"7\"",
        "members: [{name: ../a, peerURLs: [http://h:1]}]; cannot be the name of a directory",
        "members: [; invalid YAML",
        "7; expected names with values, found \"7\""
      })
  void mistakesAreNamed(String yaml, String message) {
    assertThatThrownBy(() -> MembersFile.parse(yaml, "members.yaml"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void oneNameTwiceIsRefused() {
    String yaml =
        """
        members:
          - {name: a, peerURLs: [http://h:1]}
          - {name: a, peerURLs: [http://h:2]}
        """;
    assertThatThrownBy(() -> MembersFile.parse(yaml, "members.yaml"))
        .hasMessage("member a is listed twice");
  }

  @Test
  void pairsReadAsInitialClusterDoes() {
    MembersFile file = MembersFile.ofPairs("m1=http://h:1,m2=http://h:2", "t");
    assertThat(file.initialCluster()).hasToString("m1=http://h:1,m2=http://h:2");
    MembersFile typed = MembersFile.ofPairs(" m1 = http://h:1 , m2=http://h:2 ", "t");
    assertThat(typed).isEqualTo(file);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "m1=http://h:1\nm2=http://h:2\n",
        "# new: two\r\nm1 = http://h:1/ # first\r\n\r\nm2=HTTP://h:2,\r\n",
        "m1=http://h:1,m2=http://h:2",
        "- m1=http://h:1\n- m2=http://h:2",
        "members: [m1=http://h:1, m2=http://h:2]",
        "- {name: m1, peerURLs: [http://h:1/]}\n- {name: m2, peerURLs: http://h:2}"
      })
  void everyFormThatHasOneMeaningIsRead(String text) {
    assertThat(MembersFile.parse(text, "f").initialCluster())
        .hasToString("m1=http://h:1,m2=http://h:2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "127.0.0.1:2380",
        "m1=127.0.0.1:2380",
        "- http://h:1",
        "m1: http://h:1",
        "m1=http://h",
        "m1=http://h:",
        "m1=http://:1",
        "m1=http://h:65536",
        "m1=http://h:1\nm2",
        "m1=http://h:1 m2=http://h:2",
        "members: [{name: a, peerURLs: [127.0.0.1:2380]}]"
      })
  void anyOtherFormIsAnsweredWithTheRightOne(String text) {
    assertThatThrownBy(() -> MembersFile.parse(text, "f"))
        .hasMessageStartingWith("f: ")
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal ->
                assertThat(refusal.hint().orElse(Advice.NONE).text())
                    .containsPattern("https://[\\d.]+:2380"));
  }
}
