package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AuthUserDeleteRequest;
import io.fireweed.api.rpc.AuthUserListRequest;
import io.fireweed.client.Rpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Users change without a revision, and a pin or a time keeps those that it had.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class PinnedUsersIT extends BackupScene {
  private List<String> usersAt(String point, String name) throws IOException {
    repo.restore(point, plan, folder.resolve(name), "--format=3.4", "--users=then").requireExit(0);
    return only(name)
        .client
        .ask(Rpc.USER_LIST, AuthUserListRequest.getDefaultInstance())
        .getUsersList();
  }

  @Test
  void aUserThatWasDeletedAtTheSameRevisionComesBack() throws IOException {
    RecordedCluster etcd = only("etcd").write(2).addUser("fired");
    repo.save(etcd, "a");
    repo.save(etcd.write(1), "a");
    repo.save(etcd, "b");
    String before = repo.time();
    repo.run("pin", "latest", "--name=before").requireExit(0);
    etcd.client.ask(Rpc.USER_DELETE, AuthUserDeleteRequest.newBuilder().setName("fired").build());
    repo.save(etcd, "a");
    repo.save(etcd, "b");
    repo.run("pin", "latest", "--name=after").requireExit(0);

    assertThat(usersAt(before, "timed")).containsExactly("fired");
    assertThat(usersAt("pin:before", "pinned")).containsExactly("fired");
    assertThat(usersAt("pin:after", "later")).isEmpty();
  }

  @Test
  void aBaseWithOtherUsersStandsInOnlyWithExitCodeThree() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    Path base = repo.files("/base-").getFirst();
    repo.run("pin", "latest", "--name=before").requireExit(0);
    repo.save(etcd.addUser("hired"), "a");
    byte[] bytes = Files.readAllBytes(base);
    bytes[bytes.length - 30] ^= 1;
    Files.write(base, bytes);

    assertThat(repo.ls("pin:before").requireExit(3).err()).contains("other users or roles");
  }
}
