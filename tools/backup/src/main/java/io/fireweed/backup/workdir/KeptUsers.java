package io.fireweed.backup.workdir;

import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.Users;
import io.fireweed.format.schema.RoleRow;
import io.fireweed.format.schema.UserRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The users and roles of this machine's last base, without passwords. They are in the work
/// directory, because a machine may not be able to decrypt its bases.
///
/// The file is protobuf: the base's name (1), the auth revision (2), whether authentication is
/// enabled (3), and a name (4) before the row of each user (5) and role (6).
public record KeptUsers(Workspace workspace) {
  private static final String NAME = "users";

  public void keep(ObjectName base, Users all) throws IOException {
    ProtoWriter out =
        new ProtoWriter()
            .utf8(1, base.text())
            .varint(2, all.revision())
            .varint(3, all.isEnabled() ? 1 : 0);
    for (UserRow user : all.users().values()) {
      out.bytes(4, user.name())
          .bytes(5, new UserRow(user.name(), Bytes.EMPTY, user.roles(), user.options()).value());
    }
    all.roles().forEach((name, role) -> out.bytes(4, name).bytes(6, role.value()));
    workspace.keep(NAME, out.toBytes());
  }

  public Optional<Users> find(ObjectName base) throws IOException {
    return find(workspace.root(), base);
  }

  /// Reads the local copy of a full snapshot's users and roles, without locking the work directory.
  public static Optional<Users> find(Path root, ObjectName base) throws IOException {
    ProtoReader in = new ProtoReader(Workspace.find(root.resolve(NAME)).orElse(Bytes.EMPTY), NAME);
    if (!in.next() || !in.utf8().equals(base.text())) {
      return Optional.empty();
    }
    long revision = 1;
    boolean isEnabled = false;
    Bytes name = Bytes.EMPTY;
    Map<Bytes, UserRow> users = new HashMap<>();
    Map<Bytes, RoleRow> roles = new HashMap<>();
    while (in.next()) {
      switch (in.field()) {
        case 2 -> revision = in.varint();
        case 3 -> isEnabled = in.bool();
        case 4 -> name = in.bytes();
        case 5 -> users.put(name, UserRow.decode(name.segment(), in.segment(), in.origin()));
        case 6 -> roles.put(name, RoleRow.decode(name.segment(), in.segment(), in.origin()));
        default -> in.skip();
      }
    }
    return Optional.of(new Users(revision, isEnabled, users, roles));
  }
}
