package io.fireweed.store;

import io.fireweed.fixtures.Slow;
import io.fireweed.fixtures.StoreServer;
import java.io.IOException;

@Slow
class MinioIT extends S3ServerContract {
  @Override
  StoreServer launch() throws IOException {
    return StoreServer.minio(scratch, 100);
  }

  @Override
  OldVersions oldVersions() {
    return new OldVersions.Deletable();
  }
}
