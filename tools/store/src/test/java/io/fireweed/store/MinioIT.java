package io.fireweed.store;

import io.fireweed.fixtures.StoreServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("stores")
@Tag("release")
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
