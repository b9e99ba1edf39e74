package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.node.site.Scenarios;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every way back names the Jobs of Kubernetes that have run since the point.
@Tag("recovery")
@Tag("release")
class RepeatedJobsIT extends Scenarios {
  private static final String RUNNING = "{}";
  private static final String DONE = "{'conditions':[{'type':'Complete','status':'True'}]}";
  private static final Instant EARLIER = Instant.parse("2026-01-01T02:00:00Z");
  private static final Instant LATER = Instant.parse("2026-01-02T02:00:00Z");

  private void put(String resource, String name, String spec, String status) {
    String json =
        "{'kind':'%s','apiVersion':'batch/v1','metadata':{'name':'%s','uid':'%2$s'},'spec':%s,'status':%s}"
            .formatted(resource, name, spec, status)
            .replace('\'', '"');
    String key = "/registry/%ss/shop/%s".formatted(resource.toLowerCase(Locale.ROOT), name);
    m1.etcdctl("put " + key + " " + json).requireSuccess();
  }

  private void ran(String name, String spec, Instant time) {
    put("CronJob", name, spec, "{'lastScheduleTime':'%s'}".formatted(time));
  }

  @Test
  void finishedRunsAreNamedAndOthersAreNot() {
    site.size = 1;
    site.begin();
    String late = "{'startingDeadlineSeconds':60}";
    ran("invoices", "{}", EARLIER);
    ran("too-late", late, EARLIER);
    ran("suspended", "{'suspend':true}", EARLIER);
    ran("idle", "{}", EARLIER);
    put("Job", "migrate", "{}", RUNNING);
    put("Job", "endless", "{}", RUNNING);
    put("Job", "finished", "{}", DONE);
    site.backup();
    long revision = m1.header().getRevision();

    ran("invoices", "{}", LATER);
    ran("too-late", late, LATER);
    ran("suspended", "{}", LATER);
    ran("idle", "{}", EARLIER);
    List.of("migrate", "finished").forEach(name -> put("Job", name, "{}", DONE));
    put("Job", "endless", "{}", RUNNING);
    m1.etcdctl("del --prefix /registry/").requireSuccess();
    site.backup();
    Path saved = site.folder.resolve("now.db");
    m1.etcdctl("snapshot save " + saved).requireSuccess();

    String point = site.repository + "@rev:" + revision;
    for (String words :
        List.of(
            "restore %s --members m1=%s --dry-run".formatted(point, m1.peerUrl),
            "extract %s --output %s/a.db".formatted(point, site.folder),
            "extract %s@rev:%d --output %s/b.db".formatted(saved, revision, site.folder),
            "recover --dry-run -w json --at rev:" + revision,
            "recover --at rev:" + revision)) {
      assertThat(m1.fireweed(words).ends(0).text())
          .contains("job/migrate -n shop", "job/invoices-29455320 -n shop, of cronjob/invoices")
          .doesNotContain("too-late", "suspended", "idle", "endless", "job/finished");
    }
  }
}
