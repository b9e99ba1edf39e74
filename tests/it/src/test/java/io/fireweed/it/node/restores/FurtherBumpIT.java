package io.fireweed.it.node.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Site;
import io.fireweed.it.node.site.SuccessorScenarios;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An export is restored as OpenShift and HyperShift do it: by Go's `etcdutl`, with a further bump.
@Tag("guards")
@Tag("release")
class FurtherBumpIT extends SuccessorScenarios {
  private static final long BUMP = 1_000_000_000;

  /// The tools of etcd 3.4 cannot bump.
  @Override
  @BeforeEach
  public void prepare(@TempDir Path folder) throws IOException {
    Kind kind = EtcdPrograms.find("3.6").isPresent() ? Kind.GO_3_6 : Kind.GO_FROM_3_5;
    on(new Site(folder, kind, Site.Form.LOOPBACK));
    site.size = 1;
  }

  private static String[] bumpedBy(long count) {
    return new String[] {"--bump-revision=" + count, "--mark-compacted"};
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST_TOKEN, "new"})
  void theClusterContinuesTheExportWithoutTheIdentity(String token) throws IOException {
    encrypt();
    site.begin();

    restoreByEtcd(extract("@latest", "s.db"), token, site.all(), bumpedBy(BUMP));
    site.write("before the first backup");

    m1.fireweed("backup").ends(0, "this cluster continues history");
    requireQuiet();
    RestoreRecord export = site.catalog().extracts().getFirst();
    assertThat(site.catalog().restores().values())
        .containsExactly(
            export.claimedBy(m1.header().getClusterId(), export.startRevision() + BUMP));
    requireOperable(m1);
  }

  /// A directory that has never started still has the rows of both bumps.
  @Test
  void nodeStartKnowsTheDirectoriesBeforeTheirFirstBackup() {
    site.size = 3;
    site.begin();
    restoreDirectoriesByEtcd(extract("@latest", "s.db"), "new", site.all(), bumpedBy(BUMP));

    site.onEach(site.all(), "start", 0);

    m1.node("wait --all").ends(0);
    requireQuiet();
  }

  @Test
  void bothRepositoriesFollowAnExportOfEither() {
    addSecondRepository();
    site.begin();
    for (String place : List.of(site.repository, site.second.orElseThrow())) {
      Path file = extract(place + "@latest", m1.header().getRevision() + ".db");

      restoreByEtcd(file, FIRST_TOKEN, site.all(), bumpedBy(BUMP));

      requireQuiet();
    }
  }

  /// The foreign cluster has the export's revision, and a bump beyond the export's.
  @ParameterizedTest
  @CsvSource({"a b, a c", "a b, b a"})
  void aForeignClusterDoesNotClaimTheExport(String own, String foreign) throws IOException {
    m1.start();
    m1.put(foreign.split(" "));
    Path file = site.folder.resolve("foreign.db");
    m1.etcdctl("snapshot save " + file).requireSuccess();
    m1.wipe();
    m1.start();
    m1.put(own.split(" "));
    site.backup();
    extract("@latest", "s.db");

    restoreByEtcd(file, "new", site.all(), bumpedBy(100 * BUMP));

    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "no recorded restore");
    assertThat(site.catalog().restores().values())
        .singleElement()
        .matches(RestoreRecord::isExtract);
    m1.fireweed("ls @latest").ends(4);
  }

  @ParameterizedTest
  @CsvSource({"first, 1", "second, 1", "second, 2", "second, 0"})
  @ReleaseCases(4)
  void aSecondRestoreOfTheFileIsAConflict(String token, long bumpCount) throws IOException {
    site.begin();
    extract("@latest", "unused.db");
    Path file = extract("@latest", "s.db");
    restoreByEtcd(file, "first", site.all(), bumpedBy(BUMP));
    requireQuiet();
    List<RestoreRecord> before = List.copyOf(site.catalog().restores().values());

    restoreByEtcd(
        file, token, site.all(), bumpCount == 0 ? new String[0] : bumpedBy(bumpCount * BUMP));

    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    assertThat(site.catalog().restores().values()).containsExactlyElementsOf(before);
    m1.fireweed("ls @latest").ends(4);
  }
}
