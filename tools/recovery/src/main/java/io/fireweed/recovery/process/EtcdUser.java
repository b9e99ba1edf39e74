package io.fireweed.recovery.process;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.FileOwner;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The user and group as whom etcd runs.
///
/// The backups record them in the machine's head, so they survive the loss of the disks.
///
/// @param users a name or a number, and then what to try if this machine does not know it
/// @param groups the same; without any, the user's own group is meant
public record EtcdUser(List<String> users, List<String> groups) {
  private static final String USER = "user";
  private static final String GROUP = "group";
  private static final Path ACCOUNTS = Path.of("/etc/passwd");

  public EtcdUser {
    users = List.copyOf(users);
    groups = List.copyOf(groups);
  }

  /// {@return the owner of a running member's db} A container has accounts of its own, and keeps
  /// their numbers on a new machine. What this machine calls those numbers is then left out.
  public static Optional<EtcdUser> findRunning(MemberDir place, List<RunningMember> running) {
    boolean hasOwnAccounts =
        running.stream().anyMatch(process -> process.runsOn(place) && !hasOurAccounts(process));
    return findOwner(place.db())
        .map(
            owner ->
                hasOwnAccounts
                    ? new EtcdUser(List.of(owner.users.getLast()), List.of(owner.groups.getLast()))
                    : owner);
  }

  /// The mount namespace would not tell, because systemd gives one to a unit with `PrivateTmp=`.
  private static boolean hasOurAccounts(RunningMember process) {
    try {
      return Files.isSameFile(process.reach(ACCOUNTS), ACCOUNTS);
    } catch (IOException absent) {
      return false;
    }
  }

  public Head recordIn(Head head) {
    return head.withNotes(USER, users).withNotes(GROUP, groups);
  }

  public static Optional<EtcdUser> findOwner(Path file) {
    try {
      Map<String, Object> owner = Files.readAttributes(file, "unix:owner,uid,group,gid");
      return Optional.of(
          new EtcdUser(nameAndNumber(owner, "owner", "uid"), nameAndNumber(owner, "group", "gid")));
    } catch (IOException hidden) {
      return Optional.empty();
    }
  }

  private static List<String> nameAndNumber(Map<String, Object> owner, String name, String id) {
    return List.of(String.valueOf(owner.get(name)), String.valueOf(owner.get(id)));
  }

  public static Optional<EtcdUser> find(Head head) {
    return Optional.of(new EtcdUser(head.notes(USER), head.notes(GROUP)))
        .filter(found -> !found.users.isEmpty());
  }

  /// {@return as whom the backups last saw a member run} A member with a new name gets the user
  /// that all others had.
  public static Optional<EtcdUser> findSaved(Catalog catalog, String member) {
    List<Head> heads =
        catalog.folders().stream()
            .flatMap(folder -> folder.head().stream())
            .filter(head -> find(head).isPresent())
            .sorted(Comparator.comparing(Head::reached).reversed())
            .toList();
    boolean allAgree =
        heads.stream().map(head -> head.notes(USER).getFirst()).distinct().count() == 1;
    return heads.stream()
        .filter(head -> head.notes(Head.MEMBER).contains(member))
        .findFirst()
        .or(() -> heads.stream().findFirst().filter(_ -> allAgree))
        .flatMap(EtcdUser::find);
  }

  public String name() {
    return users.getFirst();
  }

  public boolean isRoot() {
    return users.contains("root") || users.contains("0");
  }

  /// {@return the account on this machine, whose numbers may differ from those of the old one}
  public Optional<FileOwner.Account> findAccount() throws IOException {
    UserPrincipalLookupService names = FileSystems.getDefault().getUserPrincipalLookupService();
    for (String user : users) {
      for (String group : groups.isEmpty() ? List.of(primaryGroup(user)) : groups) {
        try {
          return Optional.of(
              new FileOwner.Account(
                  names.lookupPrincipalByName(user), names.lookupPrincipalByGroupName(group)));
        } catch (UserPrincipalNotFoundException unknown) {
          // The numbers come after the names.
        }
      }
    }
    return Optional.empty();
  }

  /// A user from a directory service keeps root's group, which is enough for the owner of a file.
  private static String primaryGroup(String user) {
    return EtcdFlags.text(ACCOUNTS)
        .lines()
        .map(line -> List.of(line.split(":", -1)))
        .filter(fields -> fields.size() > 3)
        .filter(fields -> fields.get(0).equals(user) || fields.get(2).equals(user))
        .map(fields -> fields.get(3))
        .findFirst()
        .orElse("0");
  }
}
