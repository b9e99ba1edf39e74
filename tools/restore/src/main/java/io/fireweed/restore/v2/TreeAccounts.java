package io.fireweed.restore.v2;

import io.fireweed.format.v2.Store;
import io.fireweed.format.v2.StoreNode;
import io.fireweed.format.v2.StorePath;
import java.util.List;
import java.util.Optional;

/// The names of the users and roles of the v2 API, which that of v3 does not share.
public record TreeAccounts(boolean isEnabled, List<String> users, List<String> roles) {
  public TreeAccounts {
    users = List.copyOf(users);
    roles = List.copyOf(roles);
  }

  public static TreeAccounts of(Store store) {
    Optional<StoreNode> enabled = store.root().find(StorePath.of("/2/enabled"));
    return new TreeAccounts(
        enabled.filter(node -> node.value().toUtf8().equals("true")).isPresent(),
        names(store, "/2/users"),
        names(store, "/2/roles"));
  }

  private static List<String> names(Store store, String directory) {
    return store.root().find(StorePath.of(directory)).stream()
        .flatMap(node -> node.children().stream())
        .map(node -> node.name().toUtf8())
        .toList();
  }
}
