package io.fireweed.server.transport;

import io.fireweed.format.schema.MemberId;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether messages get through to a member: from a success until something fails.
final class PeerStatus {
  private static final Logger LOG = LoggerFactory.getLogger(PeerStatus.class);

  private final MemberId member;
  private final TransportContext here;
  private boolean isActive;
  private boolean isGone;

  /// Since when it is as it is.
  private long sinceNanos = System.nanoTime();

  PeerStatus(MemberId member, TransportContext here) {
    this.member = member;
    this.here = here;
  }

  synchronized void succeeded() {
    if (isActive || isGone) {
      return;
    }
    isActive = true;
    sinceNanos = System.nanoTime();
    gauge(1);
    LOG.atInfo().addKeyValue("peer-id", member).log("peer became active");
  }

  /// @param what was being done, such as `dial`
  synchronized void failed(String what, Throwable why) {
    if (!isActive) {
      LOG.atDebug()
          .addKeyValue("peer-id", member)
          .addKeyValue("error", words(what, why))
          .log("peer deactivated again");
      return;
    }
    isActive = false;
    sinceNanos = System.nanoTime();
    gauge(0);
    here.metrics().disconnectedPeers().with(here.self(), member.toString()).increment();
    LOG.atWarn()
        .addKeyValue("peer-id", member)
        .addKeyValue("error", words(what, why))
        .log("peer became inactive (message send to peer failed)");
  }

  synchronized void gone() {
    isGone = true;
    isActive = false;
    gauge(0);
  }

  synchronized Optional<Duration> activeFor() {
    return isActive
        ? Optional.of(Duration.ofNanos(System.nanoTime() - sinceNanos))
        : Optional.empty();
  }

  /// {@return for how long nothing has got through; zero, if something does}
  synchronized Duration inactiveFor() {
    return isActive ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - sinceNanos);
  }

  private void gauge(int value) {
    here.metrics().activePeers().with(here.self(), member.toString()).set(value);
  }

  private String words(String what, Throwable why) {
    return "failed to " + what + " " + member + " (" + Words.of(why) + ")";
  }
}
