package io.fireweed.backup;

import io.fireweed.backup.check.split.SplitCheck;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberConnections;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.fetch.snapshot.DownloadedSnapshot;
import io.fireweed.backup.fetch.snapshot.GuardedDownload;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// Saves one verified snapshot of a cluster to a file, without a repository.
public final class SnapshotToFile {
  private SnapshotToFile() {}

  /// A snapshot that was saved to a file.
  ///
  /// @param problems the disagreements between the snapshot's member and other members
  public record Saved(DownloadedSnapshot snapshot, List<Finding> problems) {
    public Saved {
      problems = List.copyOf(problems);
    }
  }

  /// Saves a verified snapshot that has every acknowledged write. Followers are tried before the
  /// leader.
  ///
  /// @param target the file, which must not exist, and appears whole or not at all
  public static Saved save(ClientOptions options, Disk disk, Path target, Progress progress)
      throws IOException {
    Path part = target.resolveSibling(target.getFileName() + AtomicFile.PART);
    try (MemberConnections connections = new MemberConnections()) {
      LiveCluster cluster = LiveCluster.reach(connections, options, Optional.empty());
      for (Iterator<AnsweringMember> members = cluster.voters().iterator(); ; ) {
        AnsweringMember member = members.next();
        disk.delete(part);
        Room.require(
            part, member.first().getDbSize(), "the snapshot", "name a file on another disk");
        try {
          if (cluster.wasBeyond(member.revision())) {
            throw new MemberFailure(
                new CorruptException(
                    Code.MEMBERS_DIFFER,
                    member + " lacks revisions that the others have",
                    BackupHints.compareMembers(cluster)));
          }
          DownloadedSnapshot snapshot = GuardedDownload.take(member, disk, part, progress);
          AtomicFile.publish(disk, part, target);
          return new Saved(snapshot, SplitCheck.find(cluster, member));
        } catch (MemberFailure failure) {
          if (!members.hasNext()) {
            throw failure;
          }
        } finally {
          disk.delete(part);
        }
      }
    } catch (MemberFailure failure) {
      throw failure.fault();
    }
  }
}
