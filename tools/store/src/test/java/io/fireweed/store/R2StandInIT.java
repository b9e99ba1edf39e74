package io.fireweed.store;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("stores")
@Tag("release")
class R2StandInIT extends S3ServerContract {
  @Override
  StoreServer launch() throws IOException {
    return StoreServer.standIn(scratch, Cloud.R2);
  }

  /// It refuses most of eight writers of one name.
  @Override
  boolean isAtomic() {
    return false;
  }

  @Override
  boolean hasConditionalWrite() {
    return true;
  }
}
