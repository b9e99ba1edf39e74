package io.fireweed.store;

import io.fireweed.fixtures.Slow;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;

@Slow
class SeaweedFsIT extends S3ServerContract {
  @Override
  StoreServer launch() throws IOException {
    return StoreServer.seaweedFs(scratch);
  }
}
