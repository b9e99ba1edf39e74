package io.fireweed.setup.discover;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.client.AdvertisedUrls;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.kubernetes.kubeadm.LocalApiServer;
import java.util.List;
import java.util.stream.Stream;

/// What a cluster says about its use by Kubernetes.
///
/// @param clientUrls that its members advertise
/// @param holdsOwnKeys whether the API server's keys are inside the db, as under k3s and RKE2
public record ClusterFacts(List<String> clientUrls, boolean holdsKubernetes, boolean holdsOwnKeys) {
  public ClusterFacts {
    clientUrls = List.copyOf(clientUrls);
  }

  public static ClusterFacts ask(EtcdClient client) {
    return new ClusterFacts(
        client.members().stream().flatMap(one -> AdvertisedUrls.of(one).stream()).sorted().toList(),
        hasKey(client, "/registry/namespaces/kube-system", ""),
        hasKey(client, "/bootstrap/", "/bootstrap0"));
  }

  /// @param end of a range; empty for one key
  private static boolean hasKey(EtcdClient client, String key, String end) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setRangeEnd(ByteString.copyFromUtf8(end))
            .setCountOnly(true)
            .setSerializable(true)
            .build();
    return client.range(request).getCount() > 0;
  }

  /// {@return this machine's API servers of this cluster}
  ///
  /// @param reached where this machine reaches the cluster
  public List<LocalApiServer> localApiServers(List<Endpoint> reached) {
    // A member that is reached at another address may run in a container, with its own loopback.
    return LocalApiServer.find(
        Stream.concat(reached.stream().map(Endpoint::toString), publishedUrls().stream()).toList());
  }

  /// {@return the URLs at which other machines may reach it}
  public List<String> publishedUrls() {
    return clientUrls.stream().filter(url -> !AdvertisedUrls.isLoopback(url)).toList();
  }
}
