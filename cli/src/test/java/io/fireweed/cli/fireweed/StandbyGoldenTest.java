package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.standby.Standby;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The folder of a standby in format 1 is used by every later release. The recorded file is never
/// replaced. It belongs to the repositories of [TicksGoldenTest].
@Tag("restore")
class StandbyGoldenTest extends BackupScene {
  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void aRestoreTakesItsDb(String kind) throws IOException {
    RecordedFiles.unpack(TicksGoldenTest.RECORDED, folder);
    RecordedFiles.unpack("standby-1.zip", folder.resolve("standby"));
    repo = new BackedUp(folder.resolve(kind));
    Path settings =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            "repository: %s\ncluster: {name: prod, endpoints: [127.0.0.1:1]}\nstandby: {dir: standby/%<s}\n"
                .formatted(kind));

    FireweedRun restore =
        repo.restore("latest", plan, folder.resolve("new"), "--config=" + settings);

    assertThat(restore.requireExit(0).err())
        .contains("the db comes from the standby", "point: revision 9");
  }

  /// With `-Drecord=FILE`, for a new format.
  @Test
  @EnabledIfSystemProperty(named = "record", matches = ".+")
  void thisReleaseIsRecorded() throws IOException {
    RecordedFiles.unpack(TicksGoldenTest.RECORDED, folder);
    for (String kind : List.of("plain", "encrypted")) {
      Path kit = folder.resolve(kind + ".kit");
      Keys keys =
          Files.exists(kit) ? Keys.NONE.withSecrets(Files.readString(kit), "kit") : Keys.NONE;
      try (ObjectStore store = Stores.open(folder.resolve(kind).toString(), Map.of());
          Standby standby =
              new Standby(new StandbyFolder(folder.resolve("standby").resolve(kind), "prod"))) {
        assertThat(standby.build(Catalog.read(new Repository(store, keys), "")).revision())
            .isEqualTo(9);
      }
    }
    RecordedFiles.pack(folder.resolve("standby"), Path.of(System.getProperty("record")));
  }
}
