package io.fireweed.testkit.embedded;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Listens at a member's peer URL and passes connections on to it, unless one end is cut off.
///
/// All callers come from 127.0.0.1, so they are known by the header `X-PeerURLs` of raft's
/// requests. Other requests name nobody, and may come first on the same connection.
final class PeerRelay implements AutoCloseable {
  private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");
  private static final Pattern CALLER = Pattern.compile("(?im)^X-PeerURLs: *(\\S+)");
  private static final Pattern LENGTH = Pattern.compile("(?im)^Content-Length: *(\\d{1,9})");
  private static final String HEAD_END = "\r\n\r\n";
  private static final int MAX_HEAD_BYTES = 64 << 10;

  private final ServerSocket door;
  private final Predicate<String> isCut;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();

  /// Where the member listens, 0 while it does not.
  private volatile int target;

  private PeerRelay(ServerSocket door, Predicate<String> isCut) {
    this.door = door;
    this.isCut = isCut;
  }

  /// @param isCut whether the member with a peer URL is cut off
  static PeerRelay open(Predicate<String> isCut) throws IOException {
    PeerRelay relay = new PeerRelay(new ServerSocket(0, 0, HERE), isCut);
    spawn(relay::accept);
    return relay;
  }

  String url() {
    return "http://127.0.0.1:" + door.getLocalPort();
  }

  /// @param port of the member, 0 if it is stopped
  void leadTo(int port) {
    target = port;
  }

  /// Ends the connections that may be no longer.
  void enforce() {
    links.stream().filter(link -> !link.isAllowed()).forEach(Link::end);
  }

  @Override
  public void close() throws IOException {
    target = 0;
    enforce();
    door.close();
  }

  private static void spawn(Runnable work) {
    Thread.ofPlatform().daemon().name("peer-relay").start(work);
  }

  private void accept() {
    while (!door.isClosed()) {
      try {
        Link link = new Link(door.accept());
        links.add(link);
        spawn(link::forward);
      } catch (IOException closed) {
        // If it was only this connection, its member dials again.
      }
    }
  }

  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf(HEAD_END, head.length() - HEAD_END.length()) < 0) {
      int next = in.read();
      if (next < 0 || head.length() == MAX_HEAD_BYTES) {
        throw new EOFException("no whole request");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private final class Link {
    private final Socket from;
    private final Socket to = new Socket(Proxy.NO_PROXY);
    private volatile String caller = "";

    Link(Socket from) {
      this.from = from;
    }

    boolean isAllowed() {
      return target != 0 && !isCut.test(url()) && !isCut.test(caller);
    }

    void forward() {
      try {
        if (isAllowed()) {
          from.setTcpNoDelay(true);
          to.setTcpNoDelay(true);
          to.connect(new InetSocketAddress(HERE, target));
          spawn(this::backward);
          requests(new BufferedInputStream(from.getInputStream()), to.getOutputStream());
        }
      } catch (IOException ended) {
        // Both members learn of it by the end of their connection.
      } finally {
        end();
      }
    }

    private void requests(InputStream in, OutputStream out) throws IOException {
      while (caller.isEmpty()) {
        String head = head(in);
        Matcher named = CALLER.matcher(head);
        caller = named.find() ? named.group(1) : "";
        if (!isAllowed()) {
          return;
        }
        out.write(head.getBytes(StandardCharsets.ISO_8859_1));
        Matcher length = LENGTH.matcher(head);
        if (caller.isEmpty() && length.find()) {
          out.write(in.readNBytes(Integer.parseInt(length.group(1))));
        }
      }
      in.transferTo(out);
    }

    private void backward() {
      try {
        to.getInputStream().transferTo(from.getOutputStream());
      } catch (IOException ended) {
        // As on the way there.
      } finally {
        end();
      }
    }

    void end() {
      try (from;
          to) {
        links.remove(this);
      } catch (IOException ended) {
        // Nothing passes any more, which is all that is asked.
      }
    }
  }
}
