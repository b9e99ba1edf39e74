package io.fireweed.store;

import io.fireweed.fixtures.StoreServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("stores")
@Tag("release")
class SeaweedFsIT extends S3ServerContract {
  @Override
  StoreServer launch() throws IOException {
    return StoreServer.seaweedFs(scratch);
  }
}
