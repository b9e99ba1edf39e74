package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.rows.Users;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.UnforcedDisk;
import io.fireweed.format.schema.Permission;
import io.fireweed.format.schema.UserRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.auth.AuthOutcome;
import io.fireweed.storage.auth.AuthStore;
import io.fireweed.storage.backend.Backend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// [Users] against the store that applies changes in a member.
@Tag("restore")
@Tag("gate")
class UsersPropertyTest {
  private static final Users.Passwords BY_HASH =
      (earlier, later) -> !earlier.passwordHash().equals(later.passwordHash());

  @TempDir Path folder;

  /// {@return the state after each of some random changes}
  private List<Users> states(Random random) throws IOException {
    Disk disk = new UnforcedDisk(new LocalDisk());
    disk.delete(folder.resolve("db"));
    List<Users> states = new ArrayList<>();
    int nameCount = 1 + random.nextInt(4);
    try (Db db = Db.open(disk, folder.resolve("db"), DbOptions.create());
        Backend backend = Backend.open(db)) {
      AuthStore store = AuthStore.open(backend);
      for (int i = 0; i < 150; i++) {
        if (change(store, random, nameCount) instanceof AuthOutcome.Changed) {
          backend.commit();
          try (ReadTx tx = db.read()) {
            states.add(Users.of(tx));
          }
        }
      }
    }
    return states;
  }

  private static AuthOutcome change(AuthStore store, Random random, int nameCount) {
    Supplier<Bytes> name =
        () -> Bytes.ofUtf8(List.of("root", "a", "b", "c").get(random.nextInt(nameCount)));
    Bytes hash = Bytes.ofLong(random.nextLong());
    return switch (random.nextInt(17)) {
      case 0, 1 -> store.addUser(name.get(), hash, UserRow.Options.EMPTY);
      case 2 -> store.deleteUser(name.get());
      case 3 -> store.changePassword(name.get(), hash);
      case 4, 5, 6 -> store.grantRole(name.get(), name.get());
      case 7 -> store.revokeRole(name.get(), name.get());
      case 8, 9 -> store.addRole(name.get());
      case 10 -> store.deleteRole(name.get());
      case 11 -> store.revokePermission(name.get(), name.get(), name.get());
      case 12 -> store.enable();
      case 13 -> store.disable();
      default ->
          store.grantPermission(
              name.get(), new Permission(random.nextInt(3), name.get(), name.get()));
    };
  }

  @Test
  void everyStateLeadsToAllThatFollow() {
    SeededRandom.check(
        TestTier.rounds(60, 5_000),
        random -> {
          List<Users> states = states(random);
          for (int i = 0; i < states.size(); i++) {
            Users earlier = states.get(i);
            assertThat(states.subList(i, states.size()))
                .allMatch(later -> earlier.mayLeadTo(later, BY_HASH));
          }
        });
  }

  @Test
  void noNumberOfNewUsersHidesALostChange() {
    SeededRandom.check(
        TestTier.rounds(20, 500),
        random -> {
          List<Users> states = states(random);
          for (int i = 1; i < states.size(); i++) {
            Users copy = states.get(i - 1);
            Map<Bytes, UserRow> users = new HashMap<>(copy.users());
            int count = random.nextInt(5);
            for (int added = 0; added < count; added++) {
              Bytes name = Bytes.ofUtf8("new-" + added);
              users.put(name, new UserRow(name, Bytes.EMPTY, List.of(), UserRow.Options.EMPTY));
            }
            Users later = new Users(copy.revision() + count, copy.isEnabled(), users, copy.roles());
            assertThat(states.get(i).mayLeadTo(later, Users.Passwords.UNKNOWN)).isFalse();
          }
        });
  }
}
