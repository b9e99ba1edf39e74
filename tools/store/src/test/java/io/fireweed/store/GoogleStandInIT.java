package io.fireweed.store;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("stores")
@Tag("release")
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
