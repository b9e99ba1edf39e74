package io.fireweed.restore.migrate;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.LogPiece;
import io.fireweed.format.wal.SnapshotPoint;
import io.fireweed.format.wal.WalSurvey;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import java.io.IOException;
import java.util.Optional;

/// What the entries after a member's last raft snapshot ask of the release that applies them.
///
/// | field of the request | means |
/// |---|---|
/// | 1300 cluster version set {1 version} | an older release panics |
/// | 9900 downgrade version test {1 version} | needs that version, at least 3.6 |
/// | all others | need 3.5 |
///
/// Source: etcd 3.7.1, WAL version detection; etcd 3.5.30, 3.6.14 and 3.7.1, detection of a
/// downgrade.
///
/// @param needed the oldest release that knows all of them, as a version
/// @param cluster the highest cluster version that they set, 3.5 if none is higher
record WalVersion(EtcdVersion needed, EtcdVersion cluster) {
  private static final int CLUSTER_VERSION_SET = 1300;
  private static final int DOWNGRADE_VERSION_TEST = 9900;

  private static final WalVersion OLDEST =
      new WalVersion(EtcdRelease.V3_5.version(), EtcdRelease.V3_5.version());

  /// {@return what the log of a member asks for}
  ///
  /// @throws CorruptException if the log is damaged: what it holds is not known then
  static WalVersion detect(Disk disk, MemberDir member) throws IOException {
    WalSurvey survey = LenientWal.scan(disk, member.walDir());
    if (!survey.isWhole()) {
      throw new CorruptException(
          member.walDir() + ": the log is damaged: " + survey.findings().getFirst().message(),
          Advice.of("see what is wrong with: ")
              .run("fireweed doctor " + ShellWord.of(member.dataDir())));
    }
    LogPiece log = survey.log();
    long from =
        survey.validSnapshots().stream().mapToLong(SnapshotPoint::index).max().orElse(0) + 1;
    WalVersion all = OLDEST;
    try (EntryCursor entries = log.read(disk, from, log.lastIndex())) {
      while (entries.next()) {
        WalVersion one = ofEntry(entries.entry(), member.walDir().toString());
        all = new WalVersion(newer(all.needed, one.needed), newer(all.cluster, one.cluster));
      }
    }
    return all;
  }

  private static EtcdVersion newer(EtcdVersion one, EtcdVersion other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  private static WalVersion ofEntry(Entry entry, String file) {
    if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
      return OLDEST;
    }
    Origin where = new Origin(file + ": entry " + entry.index(), 0);
    try {
      ProtoReader request = new ProtoReader(entry.data().segment(), where);
      while (request.next()) {
        switch (request.field()) {
          case CLUSTER_VERSION_SET -> {
            return new WalVersion(
                OLDEST.needed, findVersion(request.message()).orElse(OLDEST.cluster));
          }
          case DOWNGRADE_VERSION_TEST -> {
            return new WalVersion(
                findVersion(request.message()).orElse(EtcdRelease.V3_6.version()), OLDEST.cluster);
          }
          default -> request.skip();
        }
      }
    } catch (CorruptException e) {
      // A v2 request of 3.5 and older has another form; it needs no newer release.
      return OLDEST;
    }
    return OLDEST;
  }

  private static Optional<EtcdVersion> findVersion(ProtoReader message) {
    Optional<EtcdVersion> found = Optional.empty();
    while (message.next()) {
      if (message.field() == 1) {
        found =
            EtcdVersion.find(message.bytes().toUtf8())
                .map(version -> new EtcdVersion(version.major(), version.minor(), 0));
      } else {
        message.skip();
      }
    }
    return found;
  }
}
