package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.FaultyProxy.CutAnswer;
import io.fireweed.fixtures.FaultyProxy.CutRequest;
import io.fireweed.fixtures.FaultyProxy.Fail;
import io.fireweed.fixtures.FaultyProxy.LoseAnswer;
import io.fireweed.fixtures.FaultyProxy.Pass;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What every store over HTTP does when the way to it fails.
abstract class FaultyStoreContract extends ObjectStoreContract {
  FaultyProxy proxy;
  private final List<ObjectStore> opened = new ArrayList<>();

  @BeforeEach
  void startProxy() throws IOException {
    proxy = new FaultyProxy(server.port());
  }

  @AfterEach
  void stopProxy() throws IOException {
    proxy.close();
    while (!opened.isEmpty()) {
      opened.removeLast().close();
    }
  }

  /// {@return the same place by way of the proxy}
  ObjectStore faulty(String... parameters) throws IOException {
    opened.add(
        Stores.open(
            server.location("place", proxy.port()) + String.join("", parameters),
            server.environment(proxy.port())));
    return opened.getLast();
  }

  @Test
  void passingErrorsAreRiddenOut() throws IOException {
    ObjectStore faulty = faulty();
    proxy.treatNext("PUT", new Fail(500, "InternalError"), new Fail(503, "SlowDown"));
    faulty.put("passing/a", ONE);
    proxy.treatNext("GET", new Fail(503, "SlowDown"), new CutAnswer(1));
    assertThat(read(faulty, "passing/a")).isEqualTo(ONE);
    proxy.treatNext("PUT", new LoseAnswer());
    assertThat(faulty.putIfAbsent("passing/b", TWO)).isTrue();
  }

  @Test
  void aLastingErrorIsNotTakenForAbsence() throws IOException {
    store.put("lasting/a", ONE);
    ObjectStore faulty = faulty();
    proxy.treat(
        request -> request.method().equals("GET") ? new Fail(500, "InternalError") : new Pass());
    assertThatThrownBy(() -> faulty.open("lasting/a"))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("lasting/a");
  }

  @Test
  void expiredCredentialsAreRefusedInEveryCall() throws IOException {
    ObjectStore faulty = faulty();
    proxy.treat(_ -> new Fail(403, "ExpiredToken"));
    refusesEveryCall(faulty, "403");
  }

  static void refusesEveryCall(ObjectStore refusing, String words) {
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> refusing.list(""),
            () -> refusing.exists("a"),
            () -> refusing.open("a"),
            () -> refusing.put("a", ONE),
            () -> refusing.delete("a"))) {
      assertThatThrownBy(call).isInstanceOf(RefusedException.class).hasMessageContaining(words);
    }
  }

  @Test
  void aReadGoesOnWhereItWasCut() throws IOException {
    store.put("cut/a", noise(500_000));
    proxy.treatNext("GET", new CutAnswer(150_000), new CutAnswer(150_000));
    assertThat(read(faulty(), "cut/a").equals(noise(500_000))).isTrue();
  }

  @Test
  void aCutUploadLeavesTheOldObject() throws IOException {
    store.put("torn/head", ONE);
    proxy.treat(request -> request.method().equals("PUT") ? new CutRequest(500) : new Pass());
    assertThatThrownBy(() -> faulty().put("torn/head", noise(1000)))
        .isInstanceOf(UnavailableException.class);
    assertThat(read(store, "torn/head")).isEqualTo(ONE);
  }
}
