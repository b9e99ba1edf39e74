package io.fireweed.recovery.control;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.machine.LocalQuota;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.recovery.process.EtcdUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A systemd service that `member.start` starts. It shows as which user and on which directories
/// etcd would run.
///
/// @param shown the output of `systemctl show`; empty if systemd does not answer
record StartedUnit(String name, String shown, EtcdFlags flags) {
  /// With any of these settings, a path may mean another file for the service than for the rest of
  /// the machine.
  static final List<String> OTHER_PATHS = List.of("RootDirectory", "RootImage", "BindPaths");

  /// {@return whether its program is etcd, and not a script or a container runtime}
  boolean runsEtcdItself() {
    return flags.words().getFirst().matches("(.*/)?etcd");
  }

  /// With `DynamicUser=`, systemd chooses a user at each start, and changes the owner of the
  /// directories itself.
  boolean hasDynamicUser() {
    return find("DynamicUser").equals(Optional.of("yes"));
  }

  /// {@return the unit's user; nothing for root}
  Optional<EtcdUser> findUser() {
    return find("User")
        .map(user -> new EtcdUser(List.of(user), find("Group").stream().toList()))
        .filter(user -> !user.isRoot());
  }

  /// {@return the quota with which the unit will run etcd, if the unit's flags are known for
  /// certain}
  Optional<Long> findQuotaBytes() {
    return areFlagsCertain() ? LocalQuota.findIn(flags) : Optional.empty();
  }

  boolean areFlagsCertain() {
    return runsEtcdItself()
        && UnitSettings.isComplete(shown)
        && OTHER_PATHS.stream().noneMatch(setting -> find(setting).isPresent());
  }

  /// {@return etcd's directories, if they are certainly not the configured ones}
  Optional<MemberDir> findOtherPlace(MemberDir configured) throws IOException {
    Optional<MemberDir> named = flags.findPlace();
    // systemctl shows a command without its quotes, so a path with a blank cannot be read from it.
    if (named.isEmpty()
        || flags.find("wal-dir").filter(wal -> !wal.startsWith("/")).isPresent()
        || !areFlagsCertain()
        || (configured.dataDir() + ":" + configured.walDir()).matches("(?s).*\\s.*")) {
      return Optional.empty();
    }
    return isSame(named.get().dataDir(), configured.dataDir())
            && isSame(named.get().walDir(), configured.walDir())
        ? Optional.empty()
        : named;
  }

  /// Two directories that do not exist yet are the same if they have the same name in the same
  /// parent.
  private static boolean isSame(Path one, Path other) throws IOException {
    if (Files.exists(one) && Files.exists(other)) {
      return Files.isSameFile(one, other);
    }
    if (Files.isSymbolicLink(one) || Files.isSymbolicLink(other)) {
      // A dangling link counts as equal, because another check refuses it. This also ends the
      // recursion for a loop of links.
      return !Files.exists(Files.isSymbolicLink(one) ? one : other);
    }
    Path above = one.getParent();
    Path aboveOther = other.getParent();
    return above != null
        && aboveOther != null
        && above.relativize(one).equals(aboveOther.relativize(other))
        && isSame(above, aboveOther);
  }

  private Optional<String> find(String property) {
    return Pattern.compile("(?m)^" + property + "=(.+)")
        .matcher(shown)
        .results()
        .map(found -> found.group(1))
        .findFirst();
  }

  /// A record would print all its fields, and the unit's variables may hold secrets.
  @Override
  public String toString() {
    return "the unit " + name;
  }
}
