package io.fireweed.server.proxy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.LeaseGrantRequest;
import io.fireweed.api.rpc.LeaseGrpc;
import io.fireweed.api.rpc.LeaseKeepAliveRequest;
import io.fireweed.api.rpc.LeaseRevokeRequest;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberListResponse;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.format.text.JsonQuoting;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The proxies, shown to clients as the members, so that those who follow the list stay here.
///
/// Each keeps the key `PREFIX/ADDRESS` alive by a lease. Its value is JSON, with the address in
/// `Addr` and in `Metadata` a text that is JSON again, with the host's `name`.
final class Roster {
  private static final Logger LOG = LoggerFactory.getLogger(Roster.class);
  private static final JsonFactory JSON = new JsonFactory();

  private final Upstream upstream;
  private final Namespace namespace;
  private final ProxyOptions.Advertising own;
  private final String name = hostName();
  private volatile List<Member> registered = List.of();
  private volatile long lease;

  Roster(Upstream upstream, Namespace namespace, ProxyOptions.Advertising own) {
    this.upstream = upstream;
    this.namespace = namespace;
    this.own = own;
  }

  MemberListResponse list() {
    List<Member> known = registered;
    return MemberListResponse.newBuilder()
        .setHeader(ResponseHeader.getDefaultInstance())
        .addAllMembers(known.isEmpty() ? List.of(member(name, own.address())) : known)
        .build();
  }

  /// Renews or makes this proxy's entry, and reads those of all.
  void refresh() {
    try {
      if (lease == 0
          || ask(
                      LeaseGrpc.getLeaseKeepAliveMethod(),
                      LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                  .getTTL()
              <= 0) {
        register();
      }
      RangeRequest all = RangeRequest.newBuilder().setKey(key("/")).setRangeEnd(key("0")).build();
      registered =
          ask(KVGrpc.getRangeMethod(), all).getKvsList().stream()
              .map(row -> row.getValue().toStringUtf8())
              .map(entry -> member(field(field(entry, "Metadata"), "name"), field(entry, "Addr")))
              .filter(member -> !member.getClientURLs(0).isEmpty())
              .toList();
    } catch (StatusRuntimeException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to register the proxy");
    }
  }

  private void register() {
    long granted =
        ask(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(own.ttlSeconds()).build())
            .getID();
    String entry =
        "{\"Op\":0,\"Addr\":%s,\"Metadata\":%s}"
            .formatted(
                JsonQuoting.HTTP.quote(own.address()),
                JsonQuoting.HTTP.quote("{\"name\":" + JsonQuoting.HTTP.quote(name) + "}"));
    var _ =
        ask(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder()
                .setKey(key("/" + own.address()))
                .setValue(ByteString.copyFromUtf8(entry))
                .setLease(granted)
                .build());
    lease = granted;
    LOG.atInfo()
        .addKeyValue("addr", own.address())
        .addKeyValue("lease-ttl", own.ttlSeconds())
        .log("registered session with lease");
  }

  void withdraw() {
    if (lease == 0) {
      return;
    }
    try {
      var _ =
          ask(
              LeaseGrpc.getLeaseRevokeMethod(),
              LeaseRevokeRequest.newBuilder().setID(lease).build());
    } catch (StatusRuntimeException e) {
      LOG.atWarn()
          .addKeyValue("error", e.getMessage())
          .log("the proxy stays registered until its lease ends");
    }
  }

  private <Q, R> R ask(MethodDescriptor<Q, R> method, Q request) {
    return upstream.ask(method, namespace.inward(request), Upstream.PATIENCE);
  }

  private ByteString key(String rest) {
    return ByteString.copyFromUtf8(own.prefix() + rest);
  }

  private static Member member(String name, String address) {
    return Member.newBuilder().setName(name).addClientURLs(address).build();
  }

  /// {@return a text in a JSON object, empty if it is not there or that is none}
  private static String field(String json, String wanted) {
    try (JsonParser parser = JSON.createParser(json)) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        if (parser.nextToken() == JsonToken.VALUE_STRING && wanted.equals(parser.currentName())) {
          return parser.getText();
        }
        parser.skipChildren();
      }
      return "";
    } catch (IOException noJson) {
      return "";
    }
  }

  private static String hostName() {
    try {
      Path kernel = Path.of("/proc/sys/kernel/hostname");
      return Files.exists(kernel)
          ? Files.readString(kernel).strip()
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException nameless) {
      return "";
    }
  }
}
