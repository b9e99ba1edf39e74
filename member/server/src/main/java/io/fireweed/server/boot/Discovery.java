package io.fireweed.server.boot;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.peers.HostNames;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.server.cluster.PeerQuestions;
import io.fireweed.server.config.BadSettingException;
import io.fireweed.server.config.Bootstrap;
import io.fireweed.server.config.MemberConfig;
import io.fireweed.server.discovery.Meeting;
import io.fireweed.server.discovery.SrvCluster;
import io.fireweed.server.discovery.SrvRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the first members, wherever the settings say they are.
///
/// A token that is complete and lists this member looks the same after a kill before the first log
/// as after the loss of the directory. A mark in the data directory tells them apart: it is made
/// before registering and is gone before the member speaks.
final class Discovery {
  private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

  private final Disk disk;
  private final MemberConfig config;

  Discovery(Disk disk, MemberConfig config) {
    this.disk = disk;
    this.config = config;
  }

  /// {@return the members; waits until all have registered, where they must}
  InitialCluster members(PeerQuestions questions, HostNames names)
      throws IOException, InterruptedException {
    if (registers() && config.bootstrap().state() == Bootstrap.State.EXISTING) {
      throw new BadSettingException(
          "discovery URL should not be set when joining existing initial cluster");
    }
    return switch (config.bootstrap().source()) {
      case Bootstrap.Listed list -> list.cluster();
      case Bootstrap.DnsSrv srv ->
          SrvCluster.of(
              SrvRecords.SYSTEM, srv, config.name(), config.urls().advertisePeer(), names);
      case Bootstrap.V2Directory v2 -> attend(Meeting.at(v2, self()), questions);
      case Bootstrap.Registry v3 -> attend(Meeting.at(v3, self()), questions);
    };
  }

  /// For a member that starts with a log.
  void skip() throws IOException {
    if (registers()) {
      LOG.atWarn()
          .addKeyValue("wal-dir", config.directories().wal())
          .log(
              "discovery token is ignored since cluster already initialized; valid logs are found");
    }
    finish();
  }

  /// Takes the mark away, now that there is a log.
  void finish() throws IOException {
    if (disk.exists(marks())) {
      disk.deleteTree(marks());
      disk.forceDirectory(config.directories().data());
    }
  }

  private InitialCluster attend(Meeting meeting, PeerQuestions questions)
      throws IOException, InterruptedException {
    try (meeting) {
      Path mark = marks().resolve(self().id().toString());
      if (!disk.exists(mark)) {
        Optional<InitialCluster> complete = meeting.findComplete();
        if (complete.isPresent()) {
          // The others have the better words, if they know it.
          Neighbours.of(complete.get(), config.name(), questions)
              .requireNewcomer(self().id(), config.name(), self().peerUrlTexts());
          throw meeting.duplicate();
        }
        disk.createDirectories(mark);
      }
      return meeting.join();
    }
  }

  private boolean registers() {
    return switch (config.bootstrap().source()) {
      case Bootstrap.V2Directory _, Bootstrap.Registry _ -> true;
      case Bootstrap.Listed _, Bootstrap.DnsSrv _ -> false;
    };
  }

  private Path marks() {
    return config.directories().data().resolve("registering");
  }

  private NewMember self() {
    InitialCluster alone =
        new InitialCluster(new TreeMap<>(Map.of(config.name(), config.urls().advertisePeer())));
    return NewCluster.of(alone, config.bootstrap().token()).requireMember(config.name());
  }
}
