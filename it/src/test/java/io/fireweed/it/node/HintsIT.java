package io.fireweed.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.PrintedHint;
import io.fireweed.fixtures.Slow;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An operator who types only what was printed: the hints that change plans and members.
@Slow
class HintsIT extends Scenarios {
  @Test
  void hintsAloneLeadFromAnOpenPlanToACluster() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    m1.fireweed("recover --at rev:3").ends(0);
    follow(m1, m1.fireweed("recover").ends(4), "recover cancel").ends(0, "cancelled");

    Call planned = m1.fireweed("recover").ends(0);
    Call first = follow(m1, planned, "node recover");
    site.finish(List.of(first, m2.node("recover"), m3.node("recover")), 0);
    follow(m1, first, "node wait").ends(0, "m1, m2, m3");

    m3.wipe();
    follow(m3, m3.node("guard").ends(4), "node join").ends(0);
    site.requireRecovered();
  }

  /// Begins the first command of that verb which a call has printed, with no word added.
  private Call follow(Box box, Call call, String verb) {
    List<PrintedHint> hints =
        PrintedHint.in(call.text()).stream()
            .filter(hint -> hint.text().startsWith("fireweed " + verb))
            .toList();
    assertThat(hints).as(call::toString).isNotEmpty();
    assertThat(hints.getFirst().text()).contains(" -c " + box.configure());
    return box.fireweed(String.join(" ", hints.getFirst().words()));
  }
}
