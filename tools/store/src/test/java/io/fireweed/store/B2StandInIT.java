package io.fireweed.store;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.Slow;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;

@Slow
class B2StandInIT extends S3ServerContract {
  @Override
  StoreServer launch() throws IOException {
    return StoreServer.standIn(scratch, Cloud.B2);
  }

  @Override
  OldVersions oldVersions() {
    return new OldVersions.Deletable();
  }

  @Override
  boolean hasConditionalWrite() {
    return false;
  }
}
