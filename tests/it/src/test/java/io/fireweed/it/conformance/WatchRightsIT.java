package io.fireweed.it.conformance;

import static io.fireweed.it.conformance.Accounts.addRole;
import static io.fireweed.it.conformance.Accounts.allow;
import static io.fireweed.it.conformance.Accounts.changePassword;
import static io.fireweed.it.conformance.Accounts.deleteRole;
import static io.fireweed.it.conformance.Accounts.deleteUser;
import static io.fireweed.it.conformance.Accounts.disable;
import static io.fireweed.it.conformance.Accounts.forbid;
import static io.fireweed.it.conformance.Accounts.revoke;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.auth.Permission;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Release;
import io.fireweed.it.served.Subject;
import io.fireweed.it.served.WatchStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Who may watch which keys. etcd asks once, when the watch is made; we ask at each change of
/// rights.
@Tag("server")
@Tag("gate")
@EverySubject
class WatchRightsIT extends GuardedServer {
  private static final String DENIED =
      "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
  private static final String NO_NAME =
      "rpc error: code = InvalidArgument desc = etcdserver: user name is empty";
  private static final String BAD_TOKEN =
      "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";

  private final boolean isOurs;

  WatchRightsIT(Subject subject) {
    super(subject);
    this.isOurs = subject.isOurs();
  }

  private Client root;

  @BeforeEach
  void begin() {
    root = guard();
  }

  private static void refused(WatchStream stream, WatchCreateRequest.Builder watch, String why) {
    WatchResponse response = stream.created(watch);
    assertThat(response.getCanceled()).as("%s", watch).isTrue();
    assertThat(response.getWatchId()).as("%s", watch).isEqualTo(-1);
    assertThat(response.getCancelReason()).as("%s", watch).isEqualTo(why);
  }

  @Test
  void aWatchNeedsTheRightToReadAllOfItsRange() {
    allow("r", Permission.Type.WRITE, "elsewhere").by(root);
    try (WatchStream stream = user().watch()) {
      refused(stream, Ask.watch("elsewhere"), DENIED);
      if (!isBefore(Release.V3_7)) {
        // Up to 3.5.30 the right on the first key lets a watch see all keys from it on.
        refused(stream, Ask.watch(key("a")).setRangeEnd(Ask.OPEN), DENIED);
      }
      refused(stream, WatchCreateRequest.newBuilder(), DENIED);
      refused(stream, Ask.watch("\0").setRangeEnd(Ask.OPEN), DENIED);
      assertThat(stream.created(Ask.watchPrefix(key("")).setPrevKv(true)).getWatchId()).isZero();
      assertThat(stream.created(Ask.watch(key("a"))).getWatchId()).isEqualTo(1);
      root.put(key("a"), "1");
      assertThat(stream.events(2)).hasSize(2);
    }
  }

  @Test
  void aWatchThatIsRefusedTakesNoNumber() {
    try (WatchStream stream = user().watch()) {
      refused(stream, Ask.watch("elsewhere"), DENIED);
      refused(stream, Ask.watch("elsewhere").setWatchId(5), DENIED);
      assertThat(stream.created(Ask.watch(key("a"))).getWatchId()).isZero();
      stream.cancel(-1);
      assertThat(stream.created(Ask.watch(key("b")).setWatchId(5)).getWatchId()).isEqualTo(5);
      root.put(key("a"), "1");
      assertThat(stream.events(1).getFirst().getKv().getKey()).isEqualTo(Ask.bytes(key("a")));
    }
  }

  @Test
  void whoSaysNoNameOrAWrongOneWatchesNothing() {
    try (WatchStream stream = nobody.watch();
        WatchStream stranger = nobody.with("token", "x.1").watch()) {
      refused(stream, Ask.watch(key("a")), NO_NAME);
      refused(stream, Ask.watch(key("a")), NO_NAME);
      refused(stranger, Ask.watch(key("a")), BAD_TOKEN);
    }
  }

  @Test
  void aWatchOfEtcdStaysWhateverBecomesOfItsUser() {
    assumeFalse(isOurs);
    try (WatchStream stream = user().watch()) {
      stream.created(Ask.watch(key("a")));
      revoke("u", "r").by(root);
      root.put(key("a"), "1");
      assertThat(stream.events(1)).hasSize(1);
      refused(stream, Ask.watch(key("b")), DENIED);
      deleteUser("u").by(root);
      root.put(key("a"), "2");
      assertThat(stream.events(1)).hasSize(1);
      refused(stream, Ask.watch(key("b")), BAD_TOKEN);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"user deleted", "role revoked", "role deleted", "permission revoked"})
  void aWatchEndsWithTheRightToIt(String change) {
    assumeTrue(isOurs);
    try (WatchStream stream = user().watch();
        WatchStream ofRoot = root.watch()) {
      stream.created(Ask.watch(key("a")).setWatchId(7));
      ofRoot.created(Ask.watch(key("a")));
      root.put(key("a"), "before");
      switch (change) {
        case "user deleted" -> deleteUser("u").by(root);
        case "role revoked" -> revoke("u", "r").by(root);
        case "role deleted" -> deleteRole("r").by(root);
        default -> forbid("r", key(""), Ask.endOf(key(""))).by(root);
      }
      root.put(key("a"), "after");

      assertThat(stream.events(1).getFirst().getKv().getValue()).isEqualTo(Ask.bytes("before"));
      ended(stream, 7, DENIED);
      assertThat(ofRoot.events(2)).hasSize(2);
      // An event would have come before this answer.
      assertThat(stream.created(Ask.watch(key("a"))).getCanceled()).isTrue();
    }
  }

  @Test
  void aWatchThatIsStillAllowedGoesOnBesideOneThatEnds() {
    assumeTrue(isOurs);
    allow("r", Permission.Type.READ, "elsewhere").by(root);
    try (WatchStream stream = user().watch()) {
      stream.created(Ask.watch(key("a")).setWatchId(1));
      stream.created(Ask.watch("elsewhere").setWatchId(2));
      changePassword("u", "other").by(root);
      addRole("unrelated").by(root);
      forbid("r", "elsewhere", ByteString.EMPTY).by(root);
      root.put(key("a"), "1");

      ended(stream, 2, DENIED);
      assertThat(stream.events(1)).hasSize(1);
    }
  }

  @Test
  void enablingAuthEndsTheWatchesOfThoseWithoutAName() {
    assumeTrue(isOurs);
    try (WatchStream named = user().watch();
        WatchStream nameless = nobody.watch()) {
      named.created(Ask.watch(key("a")));
      disable().by(root);
      nameless.created(Ask.watch(key("a")));
      guard().put(key("a"), "1");

      ended(nameless, 0, NO_NAME);
      assertThat(named.events(1)).hasSize(1);
    }
  }

  private static void ended(WatchStream stream, long id, String why) {
    WatchResponse response = stream.next();
    assertThat(response.getCanceled()).as("%s", response).isTrue();
    assertThat(response.getWatchId()).isEqualTo(id);
    assertThat(response.getCancelReason()).isEqualTo(why);
  }
}
