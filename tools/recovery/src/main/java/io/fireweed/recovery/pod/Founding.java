package io.fireweed.recovery.pod;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthEnableRequest;
import io.fireweed.api.rpc.AuthRoleAddRequest;
import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.api.rpc.AuthUserGrantRoleRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.client.UserLogin;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.control.StartPermit;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.TimedRead;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/// Creates a new cluster whose only member is the first pod.
///
/// The empty file `.fireweed-founding` keeps the pod unready until the cluster has its root user
/// and its first backup. Each step can be repeated after a crash.
record Founding(Disk disk, Machine machine) {
  private static final String ROOT = "root";
  private static final Duration READ_LIMIT = Duration.ofSeconds(30);

  private Path marker() {
    return machine.place().dataDir().resolve(".fireweed-founding");
  }

  boolean isUnfinished() throws IOException {
    return disk.exists(marker());
  }

  /// Starts etcd on the blank volume, and binds the permit to the member that etcd creates.
  void begin(Settings settings, Waiter waiter, InstantSource clock) throws IOException {
    requireRoot();
    requireEmptySecondRepository(settings);
    claimRepository(settings, clock);
    disk.createDirectories(machine.place().dataDir());
    if (!isUnfinished()) {
      disk.create(marker()).close();
      disk.forceDirectory(machine.place().dataDir());
    }
    StartPermit permit = new StartPermit(disk, machine.place());
    permit.grantFounding(machine.member().pods().getFirst(), HistoryRecord.newId());
    Directories directories = new DiskDirectories(disk, machine.place());
    while (directories.findWholeIdentity().isEmpty()) {
      waiter.pauseWithoutPlan(Code.MEMBER_NOT_READY, "for etcd to create its data directory");
    }
    permit.grant(directories.findWholeIdentity().orElseThrow());
  }

  private void claimRepository(Settings settings, InstantSource clock) throws IOException {
    Optional<Finding> objection =
        TimedRead.start(
                settings,
                settings.repository(),
                READ_LIMIT,
                repository -> {
                  // This call throws if the keys are wrong, in which case the first backup could
                  // never succeed.
                  boolean _ = repository.isInitialized();
                  return FoundingClaim.take(repository, machine.id(), clock.instant());
                })
            .await();
    if (objection.isPresent()) {
      throw objection.get().refusal();
    }
  }

  private void requireRoot() {
    if (machine
        .cluster()
        .client()
        .login()
        .filter(login -> !login.user().equals(ROOT))
        .isPresent()) {
      throw new Finding(
              Code.WRONG_SETTING,
              "etcd enables authentication only with the user root, but cluster.user names another",
              "set cluster.user to root; you can change it once the cluster runs")
          .refusal();
    }
  }

  private static void requireEmptySecondRepository(Settings settings) throws IOException {
    if (settings.second().isPresent()
        && !TimedRead.start(
                settings,
                settings.second().get(),
                READ_LIMIT,
                repository -> Catalog.readRecent(repository, "").folders().isEmpty())
            .await()) {
      throw new Finding(
              Code.REPOSITORY_IN_USE,
              "the second repository holds backups",
              "to recover from them, list that repository first. For a new cluster, name an empty one")
          .refusal();
    }
  }

  /// Creates the user root and enables authentication, if the configuration has a login.
  void enableAuthentication(ClientProbe.Responder member) {
    Optional<UserLogin> login = machine.cluster().client().login();
    if (login.isEmpty()) {
      return;
    }
    add(
        member,
        Rpc.USER_ADD,
        AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(login.get().password()).build());
    add(member, Rpc.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(ROOT).build());
    add(
        member,
        Rpc.USER_GRANT_ROLE,
        AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
    var _ = member.ask(Rpc.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
  }

  private static <Q, A> void add(ClientProbe.Responder member, Rpc<Q, A> rpc, Q request) {
    try {
      A _ = member.ask(rpc, request);
    } catch (Fault failure) {
      if (!CallWords.isAbout(failure, EtcdError.USER_ALREADY_EXISTS)
          && !CallWords.isAbout(failure, EtcdError.ROLE_ALREADY_EXISTS)) {
        throw failure;
      }
    }
  }

  void end() throws IOException {
    if (isUnfinished()) {
      disk.delete(marker());
      disk.forceDirectory(machine.place().dataDir());
    }
  }
}
