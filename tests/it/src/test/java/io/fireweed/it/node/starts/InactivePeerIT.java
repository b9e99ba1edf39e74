package io.fireweed.it.node.starts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fireweed.client.Endpoint;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.fixtures.TcpRelay;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Upstream's leader counts a connected peer as inactive for good if a request to it fails after
/// the streams are open again, as one to a pod's former address does. It then adds no member.
@Tag("guards")
@Tag("release")
class InactivePeerIT extends Scenarios {
  private static final String STREAM_OPENED = "established TCP streaming connection";
  private static final int STREAMS_OF_A_PEER = 4;

  @ParameterizedTest
  @EnumSource(names = {"GO_3_4", "GO_3_5", "GO_3_6", "GO_3_7"})
  @ReleaseCases(4)
  void aMemberJoinsAlthoughTheLeaderCountsAPeerAsInactive(Kind kind, @TempDir Path folder)
      throws IOException {
    site.close();
    on(new Site(folder, kind, Site.Form.LOOPBACK));
    // A busy machine must not change the leader.
    site.etcdFlags = "--election-timeout 5000";
    int port = FreePorts.one();
    m2.peerListen = Optional.of("http://127.0.0.1:" + port);
    LateFailure failure = new LateFailure();
    try (TcpRelay _ = new TcpRelay(Endpoint.parse(m2.peerUrl).port(), port, () -> failure)) {
      site.begin();
      makeLeader(m1);

      m2.kill();
      failure.holdNextMessage();
      int streams = logged(STREAM_OPENED).size();
      m2.start();
      await(() -> logged(STREAM_OPENED).size() >= streams + STREAMS_OF_A_PEER);
      site.write("connected");
      failure.release();
      await(() -> logged("peer became").getLast().contains("inactive"));

      site.lose(m3);
      m3.node("join").ends(0);
      site.requireOneCluster(site.all());
    }
  }

  private void makeLeader(Box box) {
    long id = box.header().getMemberId();
    await(() -> {
      site.all().forEach(one -> one.etcdctl("move-leader " + Long.toHexString(id)));
      return box.ask(client -> client.status(box.endpoint())).getLeader() == id;
    });
  }

  /// {@return the lines of the leader's log that have these words}
  private List<String> logged(String words) {
    return m1.log().lines().filter(line -> line.contains(words)).toList();
  }

  private void await(BooleanSupplier condition) {
    Eventually.within(Site.PATIENCE, site::lastWords, condition::getAsBoolean);
  }

  /// Holds back one raft message, and spoils it when it is released.
  private final class LateFailure implements TcpRelay.Tap {
    private final AtomicBoolean isWanted = new AtomicBoolean();
    private final Semaphore released = new Semaphore(0);

    void holdNextMessage() {
      isWanted.set(true);
      await(released::hasQueuedThreads);
    }

    void release() {
      released.release();
    }

    @Override
    public byte[] toServer(byte[] piece) {
      if (new String(piece, ISO_8859_1).startsWith("POST /raft ") && isWanted.getAndSet(false)) {
        released.acquireUninterruptibly();
        return "spoilt\r\n\r\n".getBytes(ISO_8859_1);
      }
      return piece;
    }

    @Override
    public byte[] toCaller(byte[] piece) {
      return piece;
    }
  }
}
