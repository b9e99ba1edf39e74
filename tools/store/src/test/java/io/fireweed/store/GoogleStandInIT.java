package io.fireweed.store;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.Slow;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;

@Slow
class GoogleStandInIT extends S3ServerContract {
  @Override
  StoreServer launch() throws IOException {
    return StoreServer.standIn(scratch, Cloud.GOOGLE);
  }

  @Override
  boolean hasConditionalWrite() {
    return false;
  }
}
