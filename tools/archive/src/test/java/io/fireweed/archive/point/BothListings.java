package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ComparisonEvidence;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.catalog.TickRun;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.ModelSite.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Compares what the short and the full listing of a repository lead to.
record BothListings(ModelSite site) {
  /// Skips all but the newest chain, so that short stories have something to skip.
  static final ShortListing.Limits TIGHTEST = new ShortListing.Limits(0, 1);

  Catalog recent() throws IOException {
    return Catalog.read(site.catalog().repository(), "", TIGHTEST);
  }

  void requireAlike(Moment... moments) throws IOException {
    Catalog full = site.catalog();
    Catalog recent = recent();
    assertThat(recent.inFull().folders().stream().map(Folder::objects).toList())
        .isEqualTo(full.folders().stream().map(Folder::objects).toList());
    if (!recent.isFull()) {
      assertThat(answers(recent, moments)).containsExactlyElementsOf(answers(full, moments));
    }
  }

  private List<String> answers(Catalog catalog, Moment... moments) throws IOException {
    Overview overview = Overview.of(catalog, site.now, Optional.of(Duration.ofMinutes(2)));
    List<String> answers = new ArrayList<>(overview.problems());
    answers.add("newest " + overview.newest());
    answers.add("bump " + AutoBump.of(catalog, 0, site.now).revision());
    overview.generations().forEach(generation -> answers.add("line " + ids(generation)));
    answers.add("latest " + told(site.restore(catalog, new Moment.Latest(), Optional.empty())));
    for (Moment moment : moments) {
      answers.add(moment + " " + told(site.restore(catalog, moment, Optional.empty())));
    }
    for (Overview.Entry entry : overview.entries()) {
      Folder folder = entry.folder();
      answers.add(folder.id() + " is " + entry.state());
      answers.add(
          folder.id()
              + " renews "
              + ComparisonEvidence.forEarlier(folder, catalog).stream()
                  .sorted(ObjectName.ORDER)
                  .toList());
      answers.add(
          folder.id()
              + " gives "
              + told(site.restore(catalog, new Moment.Latest(), Optional.of(folder.id()))));
    }
    return answers;
  }

  private static List<String> ids(ClusterGeneration generation) {
    return generation.folders().stream().map(Folder::id).toList();
  }

  /// Sizes and lists of revisions in a message may differ: a short list shows no lost old segment.
  private static String told(Answer answer) {
    return answer instanceof Answer.Point point
        ? List.of(
                ids(point.generation()),
                point.revision(),
                point.chain().needed(),
                point.plan().ticks().map(TickRun::ticks),
                point.losses())
            .toString()
        : answer
            .toString()
            .replaceAll("size (over )?\\d+ kB", "its size")
            .replaceAll("\\[[\\d to,]+]", "its revisions");
  }
}
