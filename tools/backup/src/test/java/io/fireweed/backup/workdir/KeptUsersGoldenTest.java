package io.fireweed.backup.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.Users;
import io.fireweed.format.schema.RoleRow;
import io.fireweed.format.schema.UserRow;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Pins the format of the file `users` in a work directory. A release that misread the file would
/// raise a false alarm.
@Tag("backup")
class KeptUsersGoldenTest {
  private static final String BASE =
      "base-000000000001-000000000004-1-0-00000000-" + "0".repeat(32) + ".zst";
  private static final Bytes RECORDED =
      Bytes.fromHex("0a50")
          .plus(Bytes.ofUtf8(BASE))
          .plus(Bytes.fromHex("100418012201752a060a01751a017222017232030a0172"));

  @TempDir Path folder;

  private static Users usersWith(String hash) {
    Bytes user = Bytes.ofUtf8("u");
    Bytes role = Bytes.ofUtf8("r");
    return new Users(
        4,
        true,
        Map.of(user, new UserRow(user, Bytes.ofUtf8(hash), List.of(role), UserRow.Options.ABSENT)),
        Map.of(role, new RoleRow(role, List.of())));
  }

  private static ObjectName name(String text) {
    return Label.of("head").with("base", text).name("base");
  }

  @Test
  void itHasNoPasswordsAndCountsForItsOwnBaseOnly() throws IOException {
    try (Workspace workspace = new Workspace(folder)) {
      KeptUsers kept = new KeptUsers(workspace);
      assertThat(kept.find(name(BASE))).isEmpty();
      kept.keep(name(BASE), usersWith("secret"));

      assertThat(workspace.find("users")).contains(RECORDED);
      assertThat(kept.find(name(BASE))).contains(usersWith(""));
      assertThat(kept.find(name(BASE.replace("-1-", "-2-")))).isEmpty();
    }
  }
}
