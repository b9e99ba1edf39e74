package io.fireweed.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.it.history.WatchRules.Rule;
import io.fireweed.it.served.Ask;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("server")
@Tag("gate")
class WatchRulesTest {
  private static final Event A2 = put("k/a", 2, 2);
  private static final Event B2 = put("k/b", 2, 2);
  private static final Event OTHER3 = put("other", 3, 3);
  private static final Event C4 = put("k/c", 4, 4);
  private static final Event A5 = put("k/a", 2, 5);
  private static final Event A5_AFTER_A2 = A5.toBuilder().setPrevKv(A2.getKv()).build();

  @Test
  void theTruthBreaksNoRule() {
    assertThat(broken(told(A2, B2), progress(3), told(C4, A5_AFTER_A2), progress(5))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void eachRuleFindsItsLie(Rule rule) {
    Set<Rule> found =
        switch (rule) {
          case FILTER -> broken(told(A2, B2, OTHER3));
          case ORDERED -> broken(told(A2, B2, A5_AFTER_A2, C4));
          case UNIQUE -> broken(told(A2, B2, C4), told(C4));
          case ATOMIC -> broken(told(A2), told(B2));
          case BOOKMARKABLE -> broken(told(A2, B2), progress(4));
          case RESUMABLE -> broken(told(C4));
          case IS_CREATE -> broken(told(A2, B2, C4, put("k/a", 5, 5)));
          case RELIABLE -> broken(told(A2, B2, A5_AFTER_A2));
          case PREV_KV -> broken(told(A2, B2, C4, A5));
        };
    assertThat(found).contains(rule);
  }

  private static Set<Rule> broken(WatchResponse... responses) {
    WatchCreateRequest request = Ask.watchPrefix("k/").setStartRevision(2).setPrevKv(true).build();
    return new WatchRules(List.of(A2, B2, OTHER3, C4, A5), 0)
        .broken(new WatchRules.Session(request, List.of(responses)))
        .keySet();
  }

  private static Event put(String key, long created, long revision) {
    return Event.newBuilder()
        .setKv(
            KeyValue.newBuilder()
                .setKey(Ask.bytes(key))
                .setCreateRevision(created)
                .setModRevision(revision))
        .build();
  }

  private static WatchResponse told(Event... events) {
    return WatchResponse.newBuilder().addAllEvents(List.of(events)).build();
  }

  private static WatchResponse progress(long revision) {
    return WatchResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
        .build();
  }
}
