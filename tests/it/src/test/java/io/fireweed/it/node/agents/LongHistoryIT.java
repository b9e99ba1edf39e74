package io.fireweed.it.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Recoveries that need a chain which their first list has skipped.
@Tag("guards")
@Tag("release")
class LongHistoryIT extends Scenarios {
  /// Saves two more bases, and raises their serials as if two days of runs lay before each.
  private void saveLongChains() throws IOException {
    for (String word : List.of("second", "third")) {
      site.write(word);
      site.backup();
      m1.compact();
      m1.fireweed("save " + site.store()).ends(0);
      Repository repository = site.catalog().repository();
      Folder own = site.catalog().folders().getFirst();
      Head head = own.head().orElseThrow();
      try (OpenObject base = repository.open(own.path(), head.base())) {
        Label label = base.label().with("serial", head.base().serial() + 5_760);
        Head later = head.after(repository.put(own.path(), label, base, site.folder).name(), label);
        repository.store().put(own.headPath(), later.label(head.written(), "").encode(Keys.NONE));
      }
      repository.store().delete(own.path() + head.base());
    }
    assertThat(Catalog.readRecent(site.catalog().repository(), "").isFull()).isFalse();
  }

  @Test
  void aPlanGoesBackToAnOldChain() throws IOException {
    site.begin();
    long good = site.write("good");
    Map<String, String> then = Map.copyOf(site.acknowledged);
    saveLongChains();
    site.lose(m1, m2, m3);

    m1.fireweed("recover --at rev:" + good).ends(0);
    site.forgetAllBut(then);
    site.recover();

    site.requireRecovered();
    site.backup();
    assertThat(Overview.faults(Catalog.readRecent(site.catalog().repository(), ""), site.now()))
        .isEmpty();
  }

  @Test
  void theDiskOfAMemberThatStoppedLongAgoIsNoStranger() throws IOException {
    site.begin();
    m3.kill();
    saveLongChains();
    site.lose(m1, m2);

    site.recover();

    site.requireRecovered();
  }
}
