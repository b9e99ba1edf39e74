package io.fireweed.store;

import io.fireweed.fixtures.StoreServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("stores")
@Tag("release")
class RcloneSftpIT extends ObjectStoreContract {
  @Override
  String start() throws IOException {
    server = StoreServer.sftp(scratch);
    return server.location("place");
  }

  @Override
  boolean isAtomic() {
    return false;
  }
}
