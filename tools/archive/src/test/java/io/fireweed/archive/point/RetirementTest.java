package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.retention.Retirement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Folders that look retired, and must keep their backups.
@Tag("backup")
class RetirementTest {
  @TempDir Path scratch;

  @Test
  void aMachineWhoseClockIsBehindIsRetiredOnlyOnceItHasStopped() throws IOException {
    try (ModelSite site = new ModelSite(scratch, ModelSite.Secrecy.ENCRYPTED)) {
      ModelCluster cluster = site.write(new ModelCluster(1), 2);
      ModelMachine heir = site.machine("a", cluster).save();
      ModelMachine late = site.machine("b", cluster);
      late.clockError = Duration.ofDays(-30);
      site.pass(Duration.ofDays(8));
      site.write(cluster, 1);
      late.save();
      assertThat(retiredFor(heir.save(), site)).isEmpty();
      site.pass(Duration.ofDays(8));
      assertThat(retiredFor(heir.save(), site)).extracting(Folder::machine).containsExactly("b");
    }
  }

  @Test
  void aWipedClusterRetiresNothing() throws IOException {
    try (ModelSite site = new ModelSite(scratch, ModelSite.Secrecy.PLAIN)) {
      site.machine("b", site.write(new ModelCluster(1), 2)).save();
      ModelMachine wiped = site.machine("a", site.write(new ModelCluster(1), 5)).save();
      site.pass(Duration.ofDays(8));
      assertThat(retiredFor(wiped.save(), site)).isEmpty();
    }
  }

  private static List<Folder> retiredFor(ModelMachine heir, ModelSite site) throws IOException {
    Catalog catalog = Catalog.read(site.writing, "prod/");
    return new Retirement(
            catalog,
            catalog.folders().stream()
                .filter(folder -> folder.path().equals(heir.path()))
                .findFirst()
                .orElseThrow())
        .folders();
  }
}
