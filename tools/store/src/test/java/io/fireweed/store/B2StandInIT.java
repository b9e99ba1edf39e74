package io.fireweed.store;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("stores")
@Tag("release")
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
