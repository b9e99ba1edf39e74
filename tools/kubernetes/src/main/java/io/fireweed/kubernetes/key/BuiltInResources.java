package io.fireweed.kubernetes.key;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The resources whose keys have no group, by the names under which they are stored.
///
/// Source: kube-apiserver 1.34.
final class BuiltInResources {
  /// Each line has an API group, its resources of the whole cluster, and those in namespaces. The
  /// group `none` is for the API server's own records, and for a resource that it no longer serves.
  private static final String TABLE =
      """
      none | masterleases peerserverleases podsecuritypolicy ranges |
      core | minions namespaces persistentvolumes | configmaps controllers events limitranges
      core | | persistentvolumeclaims pods podtemplates resourcequotas secrets serviceaccounts
      core | | services/endpoints services/specs
      admissionregistration.k8s.io | mutatingadmissionpolicies mutatingadmissionpolicybindings |
      admissionregistration.k8s.io | mutatingwebhookconfigurations validatingadmissionpolicies |
      admissionregistration.k8s.io | validatingadmissionpolicybindings |
      admissionregistration.k8s.io | validatingwebhookconfigurations |
      apps | | controllerrevisions daemonsets deployments replicasets statefulsets
      autoscaling | | horizontalpodautoscalers
      batch | | cronjobs jobs
      certificates.k8s.io | certificatesigningrequests clustertrustbundles |
      coordination.k8s.io | | leases
      discovery.k8s.io | | endpointslices
      flowcontrol.apiserver.k8s.io | flowschemas prioritylevelconfigurations |
      internal.apiserver.k8s.io | storageversions |
      networking.k8s.io | ingressclasses ipaddresses servicecidrs | ingress networkpolicies
      node.k8s.io | runtimeclasses |
      policy | | poddisruptionbudgets
      rbac.authorization.k8s.io | clusterrolebindings clusterroles | rolebindings roles
      resource.k8s.io | deviceclasses resourceslices | resourceclaims resourceclaimtemplates
      scheduling.k8s.io | priorityclasses |
      storage.k8s.io | csidrivers csinodes storageclasses volumeattachments |
      storage.k8s.io | volumeattributesclasses | csistoragecapacities
      """;

  private static final Map<String, Resource> BY_STORED_NAME = parse();

  private record Resource(String group, boolean isNamespaced) {}

  private BuiltInResources() {}

  static boolean isClusterWide(String storedAs) {
    return find(storedAs).filter(resource -> !resource.isNamespaced()).isPresent();
  }

  static boolean isNamespaced(String storedAs) {
    return find(storedAs).filter(Resource::isNamespaced).isPresent();
  }

  /// {@return the group in which the API serves it, which is an empty text for the core group}
  static Optional<String> findApiGroup(String storedAs) {
    return find(storedAs)
        .map(Resource::group)
        .filter(group -> !group.equals("none"))
        .map(group -> group.equals("core") ? "" : group);
  }

  private static Optional<Resource> find(String storedAs) {
    return Optional.ofNullable(BY_STORED_NAME.get(storedAs));
  }

  private static Map<String, Resource> parse() {
    Map<String, Resource> resources = new HashMap<>();
    for (String line : TABLE.lines().toList()) {
      String[] columns = line.split("\\|", -1);
      for (int column = 1; column < columns.length; column++) {
        for (String name : columns[column].split(" ")) {
          if (!name.isEmpty()) {
            resources.put(name, new Resource(columns[0].strip(), column == 2));
          }
        }
      }
    }
    return Map.copyOf(resources);
  }
}
