package io.fireweed.server.boot;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.server.cluster.PeerQuestions;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members that `--force-new-cluster` leaves behind. If they ran they would be told that they
/// were removed, and end for good; what they acknowledged without this one is on their disks alone.
final class OldMembers {
  private static final Logger LOG = LoggerFactory.getLogger(OldMembers.class);

  /// A busy member must not pass for a dead one; where nobody listens, no time is spent.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final WalMetadata self;
  private final List<MemberId> ids;
  private final List<String> urls;

  /// @param rows all that db and log name; several for a member that moved
  OldMembers(WalMetadata self, List<MemberRow> rows) {
    List<MemberRow> others =
        rows.stream().filter(row -> row.id().value() != self.nodeId()).toList();
    this.self = self;
    this.ids = others.stream().map(MemberRow::id).distinct().toList();
    this.urls = others.stream().flatMap(row -> row.peerUrls().stream()).distinct().toList();
  }

  /// @throws RefusedException if one of them answers
  void requireSilence(PeerQuestions questions) throws InterruptedException {
    List<String> alive =
        Neighbours.all(
                urls,
                url -> questions.cluster(url, PATIENCE).id().value() == self.clusterId() ? url : "")
            .stream()
            .filter(url -> !url.isEmpty())
            .toList();
    if (!alive.isEmpty()) {
      throw new RefusedException(
          "--force-new-cluster makes this member forget the others, but members of its cluster"
              + " still run at "
              + String.join(", ", alive),
          "what they acknowledged without this one would be lost: start it without the flag; or, if"
              + " they are to be given up, stop them first");
    }
  }

  /// A member that has to add itself cannot at the address of another.
  void requireFree(MemberDir places, List<String> own) {
    if (own.stream().anyMatch(urls::contains)) {
      throw new RefusedException(
          "%s: the log ends before this member was added; expected peer URLs of its own, found %s of another member"
              .formatted(places.dataDir(), String.join(",", own)),
          "give others with --initial-advertise-peer-urls");
    }
  }

  /// Says what neither their silence nor this log proves.
  void warn(MemberDir places) {
    if (ids.isEmpty()) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("silent-peer-urls", String.join(",", urls))
        .addKeyValue("hint", "make sure that they stay stopped, or there will be two clusters")
        .log("no old member answered, which does not prove that they have stopped");
    LOG.atWarn()
        .addKeyValue(
            "hint", "if their directories exist, stop this member and run: " + salvage(places, ids))
        .log(
            "one log of {} proves nothing about the others: they may hold acknowledged writes that it lacks",
            ids.size() + 1);
  }

  /// {@return the command that salvages this directory together with those of `others`}
  static String salvage(MemberDir places, List<MemberId> others) {
    StringBuilder command =
        new StringBuilder("fireweed salvage ").append(ShellWord.of(places.dataDir()));
    others.forEach(id -> command.append(" DIR_OF_").append(id));
    if (!places.equals(MemberDir.of(places.dataDir()))) {
      command.append(" --wal-dir ").append(places.walDir());
      others.forEach(id -> command.append(",WAL_OF_").append(id));
    }
    return command.append(" --output FILE").toString();
  }
}
