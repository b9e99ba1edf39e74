package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.machine.DiskNote;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.probe.V2KeysNote;
import io.fireweed.recovery.process.EtcdUser;
import io.fireweed.recovery.settings.ForcedOutMembers;
import io.fireweed.recovery.settings.LeftOutMembers;
import io.fireweed.recovery.settings.RemovedAddresses;
import io.fireweed.recovery.settings.SettingAlarms;
import io.fireweed.restore.secrets.SavedKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The optional lines of a head, which every later release must read.
@Tag("recovery")
class HeadNotesGoldenTest {
  private static final Instant REMOVED_AT = Instant.ofEpochSecond(1_800_000_000);
  private static final String REMOVED = "https://10.0.0.3:2379";

  private static Head head() throws IOException {
    return head("/head-after-removal.txt");
  }

  private static Head head(String name) throws IOException {
    try (InputStream file = HeadNotesGoldenTest.class.getResourceAsStream(name)) {
      return Head.of(Label.decode(Bytes.of(file.readAllBytes()), Head.NAME, Keys.NONE, Head.NAME));
    }
  }

  @Test
  void theNotesOnKeysOutsideTheBackupsAreRead() throws IOException {
    Head head = head("/head-with-unsaved-keys.txt");

    assertThat(head.notes(SavedKeys.NOTE)).containsExactly(SavedKeys.ELSEWHERE);
    assertThat(V2KeysNote.saysPresent(head)).isTrue();
  }

  /// The two of three voters count until one of them is replaced, and for at most 30 days.
  @ParameterizedTest
  @CsvSource({"m1, 29, true", "m1, 30, false", "m1 m4 m5, 0, true", "m1 m3, 0, false"})
  void theVotersThatWereForcedOutAreRememberedWithoutTheLog(
      String members, int days, boolean canFormQuorum) throws IOException {
    Head head = head("/head-after-forcing.txt");
    MemberListing seen =
        new MemberListing(
            head.clusterId(),
            Stream.of(members.split(" "))
                .map(name -> Member.newBuilder().setName(name).build())
                .toList(),
            List.of());
    assertThat(
            ForcedOutMembers.find(
                List.of(head),
                seen,
                MemberDir.of(Path.of("no-such-directory")),
                REMOVED_AT.plus(Duration.ofDays(days))))
        .isEqualTo(
            Optional.of(new ForcedOutMembers(List.of("m2", "m3"), REMOVED_AT))
                .filter(_ -> canFormQuorum));
  }

  @Test
  void theEndOfTheLastGapIsRead() throws IOException {
    assertThat(head("/head-with-gap.txt").findIntactSince())
        .contains(Instant.ofEpochSecond(1_800_000_000));
  }

  @Test
  void allAreRead() throws IOException {
    assertThat(RemovedAddresses.of(List.of(head())).has(REMOVED)).isTrue();
    assertThat(SettingAlarms.withPending(head()))
        .extracting(Alarm::text)
        .containsExactly("an endpoint is missing");
    assertThat(head().has(Alarm.Kind.UPGRADE)).isTrue();
    assertThat(head().findBaseNeededSince()).contains(REMOVED_AT);
  }

  @ParameterizedTest
  @CsvSource({"-60, true", "30, true", "120, false"})
  void aLaterMemberListBringsARemovedAddressBack(int seconds, boolean staysRemoved)
      throws IOException {
    Head other =
        Head.begin("00000000000000bb", 1)
            .withAddresses(Map.of(REMOVED, REMOVED_AT.plusSeconds(seconds)));
    assertThat(RemovedAddresses.of(List.of(head(), other)).has(REMOVED)).isEqualTo(staysRemoved);
  }

  @Test
  void aMemberThatCameLateInTheLastRunIsStillNews() throws IOException {
    MemberListing seen =
        new MemberListing(
            1,
            Stream.of(0xa, 0xb).map(id -> Member.newBuilder().setID(id).build()).toList(),
            List.of());
    assertThat(
            SettingAlarms.raise(
                    head(), seen, List.of(new Finding(Code.WRONG_SETTING, "b is missing", "")))
                .has(Alarm.Kind.SETTING))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"2379, 2380, true", "2479, 2380, false", "2379, 2480, false"})
  void aChangedUrlGivesTimeToEditTheSettings(int clientPort, int peerPort, boolean isAlarm)
      throws IOException {
    Member member =
        Member.newBuilder()
            .setID(0xa)
            .addClientURLs("http://h1:" + clientPort)
            .addPeerURLs("http://h1:" + peerPort)
            .build();
    assertThat(
            SettingAlarms.raise(
                    head("/head-with-left-out-member.txt"),
                    new MemberListing(1, List.of(member), List.of()),
                    List.of(new Finding(Code.WRONG_SETTING, "a is missing", "")))
                .has(Alarm.Kind.SETTING))
        .isEqualTo(isAlarm);
  }

  /// A recovery gives all members new ids, which alone requires no change of the settings.
  @ParameterizedTest
  @CsvSource({"h1, true", "h4, false"})
  void aRecoveryGivesTimeToEditTheSettingsOnlyIfItBringsANewUrl(String host, boolean isAlarm)
      throws IOException {
    Member member = Member.newBuilder().setID(0xc).addPeerURLs("http://" + host + ":2380").build();
    assertThat(
            SettingAlarms.raise(
                    Head.begin("00000000000000bb", 2)
                        .inheriting(head("/head-with-left-out-member.txt")),
                    new MemberListing(2, List.of(member), List.of()),
                    List.of(new Finding(Code.WRONG_SETTING, "c is missing", "")))
                .has(Alarm.Kind.SETTING))
        .isEqualTo(isAlarm);
  }

  @Test
  void aMemberThatWasLeftOutIsRememberedWithoutThePlans() throws IOException {
    Head head = head("/head-with-left-out-member.txt");
    assertThat(head.alarms())
        .contains(new Alarm(Alarm.Kind.SETTING, Code.MEMBER_LEFT_OUT, "m3 was left out"));
    assertThat(
            LeftOutMembers.among(
                    KnownEndpoint.all(head),
                    new MemberListing(1, List.of(), List.of()),
                    Optional.of(head),
                    () -> {
                      throw new IOException("the store is away");
                    },
                    new SocketNetwork())
                .namesByUrl())
        .containsExactly(Map.entry("http://h3:2379", "m3"));
  }

  @Test
  void etcdsUserIsReadWhereAHeadHasIt() throws IOException {
    assertThat(EtcdUser.find(head("/head-with-user.txt")))
        .contains(new EtcdUser(List.of("etcd", "102"), List.of("etcd", "105")));
    assertThat(EtcdUser.find(head())).isEmpty();
  }

  @Test
  void alarmsAboutWhatTheBackupsDoNotProtectKeepTheirCodes() throws IOException {
    assertThat(head("/head-with-risks.txt").alarms())
        .map(Alarm::code)
        .containsExactly(
            Code.REPOSITORY_ON_DATA_DISK, Code.API_SERVER_KEY_MISSING, Code.OLD_API_KEYS_NOT_SAVED);
  }

  /// The first list of members equals the stored one. The second has a new member.
  @ParameterizedTest
  @CsvSource({"10, true", "11, false"})
  void aRaisedOrPendingAlarmIsStoredOnceWithItsCode(long id, boolean isRaised) throws IOException {
    Head head =
        SettingAlarms.raise(
            head()
                .withNotes(Head.CHECKED_URL, List.of())
                .withNotes("members-changed", List.of())
                .withNotes("checked-member", List.of("a")),
            new MemberListing(1, List.of(Member.newBuilder().setID(id).build()), List.of()),
            List.of(new Finding(Code.DATA_DIR_EMPTY, "it is empty", "")));

    assertThat(head.has(Alarm.Kind.SETTING)).isEqualTo(isRaised);
    assertThat(head.notes("empty-data-dir")).isEmpty();
    assertThat(SettingAlarms.withPending(head))
        .containsExactly(new Alarm(Alarm.Kind.SETTING, Code.DATA_DIR_EMPTY, "it is empty"));
  }

  @Test
  void anAlarmAboutAnEmptyDirectoryKeepsItsCode() throws IOException {
    assertThat(head("/head-with-empty-directory.txt").alarms())
        .contains(new Alarm(Alarm.Kind.SETTING, Code.DATA_DIR_EMPTY, "it is empty"));
  }

  @Test
  void theNoteOnAnEmptyDiskCountsWhileItsMachineRenewsIt() throws IOException {
    Head head = head("/head-with-empty-disk.txt");

    assertThat(DiskNote.find(head, head.written())).contains(DiskNote.EMPTY);
    assertThat(DiskNote.find(head, head.written().plus(Duration.ofDays(1)))).isEmpty();
  }
}
