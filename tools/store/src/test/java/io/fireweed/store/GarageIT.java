package io.fireweed.store;

import io.fireweed.fixtures.Slow;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;

@Slow
class GarageIT extends S3ServerContract {
  @Override
  StoreServer launch() throws IOException {
    return StoreServer.garage(scratch);
  }

  @Override
  boolean hasConditionalWrite() {
    return false;
  }
}
