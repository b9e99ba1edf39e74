package io.fireweed.net.dial;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Finds the addresses of hosts whose names gRPC's own resolver refuses, since `java.net.URI` does:
/// `stack_etcd_1`, `etcd-0.1`. The system's resolver knows them.
final class HostLookup extends NameResolverProvider {
  private static final String SCHEME = "etcd-host";
  private static final int PRIORITY = 5;
  private static final long RETRY_MILLIS = 1000;

  static {
    NameResolverRegistry.getDefaultRegistry().register(new HostLookup());
  }

  private HostLookup() {}

  /// {@return whether gRPC and the JDK's TLS read `host:port` as these two}
  static boolean isOrdinary(String host) {
    try {
      return URI.create("//" + host + ":1").getHost() != null;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /// {@return what a channel to such a host is made for}
  static String target(String host, int port) {
    return SCHEME + ":///" + host + ":" + port;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  /// Below the one for DNS, which names without a scheme go to.
  @Override
  protected int priority() {
    return PRIORITY - 1;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
    return Set.of(InetSocketAddress.class);
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
    String place = target.getPath().substring(1);
    int colon = place.lastIndexOf(':');
    return new Lookup(
        place.substring(0, colon), Integer.parseInt(place.substring(colon + 1)), arguments);
  }

  private static final class Lookup extends NameResolver {
    private final String host;
    private final int port;
    private final Args arguments;
    private final Executor waiting;
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile boolean ended;
    private volatile Listener2 listener = new Nobody();

    Lookup(String host, int port, Args arguments) {
      this.host = host;
      this.port = port;
      this.arguments = arguments;
      this.waiting = Objects.requireNonNull(arguments.getOffloadExecutor());
    }

    @Override
    public String getServiceAuthority() {
      return host + ":" + port;
    }

    @Override
    public void start(Listener2 told) {
      listener = told;
      refresh();
    }

    @Override
    public void refresh() {
      if (!ended && looking.compareAndSet(false, true)) {
        waiting.execute(this::look);
      }
    }

    private void look() {
      StatusOr<List<EquivalentAddressGroup>> found;
      try {
        List<EquivalentAddressGroup> addresses = new ArrayList<>();
        for (InetAddress address : InetAddress.getAllByName(host)) {
          addresses.add(new EquivalentAddressGroup(new InetSocketAddress(address, port)));
        }
        found = StatusOr.fromValue(addresses);
      } catch (UnknownHostException e) {
        found =
            StatusOr.fromStatus(
                Status.UNAVAILABLE.withDescription("Unable to resolve host " + host).withCause(e));
      }
      ResolutionResult result = ResolutionResult.newBuilder().setAddressesOrError(found).build();
      looking.set(false);
      arguments.getSynchronizationContext().execute(() -> tell(result));
    }

    private void tell(ResolutionResult result) {
      if (!ended && !listener.onResult2(result).isOk()) {
        arguments
            .getSynchronizationContext()
            .schedule(
                this::refresh,
                RETRY_MILLIS,
                TimeUnit.MILLISECONDS,
                arguments.getScheduledExecutorService());
      }
    }

    @Override
    public void shutdown() {
      ended = true;
    }
  }

  /// Before the start.
  private static final class Nobody extends NameResolver.Listener2 {
    @Override
    public void onResult(NameResolver.ResolutionResult result) {}

    @Override
    public void onError(Status error) {}
  }
}
