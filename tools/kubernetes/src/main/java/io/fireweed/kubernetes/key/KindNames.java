package io.fireweed.kubernetes.key;

import java.util.Map;
import java.util.regex.Pattern;

/// The names by which `kubectl` knows a resource. A key has only the plural, so the singular is
/// found by the rules of English, as Kubernetes finds it where it has nothing better.
final class KindNames {
  private static final Map<String, String> SHORT =
      Map.ofEntries(
          Map.entry("cj", "cronjobs"),
          Map.entry("cm", "configmaps"),
          Map.entry("crd", "customresourcedefinitions"),
          Map.entry("crds", "customresourcedefinitions"),
          Map.entry("csr", "certificatesigningrequests"),
          Map.entry("deploy", "deployments"),
          Map.entry("ds", "daemonsets"),
          Map.entry("ep", "endpoints"),
          Map.entry("ev", "events"),
          Map.entry("hpa", "horizontalpodautoscalers"),
          Map.entry("ing", "ingresses"),
          Map.entry("ip", "ipaddresses"),
          Map.entry("limits", "limitranges"),
          Map.entry("netpol", "networkpolicies"),
          Map.entry("no", "nodes"),
          Map.entry("ns", "namespaces"),
          Map.entry("pc", "priorityclasses"),
          Map.entry("pdb", "poddisruptionbudgets"),
          Map.entry("po", "pods"),
          Map.entry("pv", "persistentvolumes"),
          Map.entry("pvc", "persistentvolumeclaims"),
          Map.entry("quota", "resourcequotas"),
          Map.entry("rc", "replicationcontrollers"),
          Map.entry("rs", "replicasets"),
          Map.entry("sa", "serviceaccounts"),
          Map.entry("sc", "storageclasses"),
          Map.entry("sts", "statefulsets"),
          Map.entry("svc", "services"));

  /// Keys do not say which of these a built-in resource has.
  private static final Pattern BUILT_IN_GROUP =
      Pattern.compile("apps|batch|policy|autoscaling|extensions|.*\\.(k8s|openshift)\\.io");

  private static final Pattern VERSION = Pattern.compile("^v\\d+((alpha|beta)\\d+)?(\\.|$)");

  private KindNames() {}

  /// @param typed in lower case: `deploy`, `deployment`, `deployments.apps`, `deployments.v1.apps`
  static boolean means(String typed, ObjectKey key) {
    int dot = typed.indexOf('.');
    if (!meansResource(dot < 0 ? typed : typed.substring(0, dot), key.resource())) {
      return false;
    }
    if (dot < 0) {
      return true;
    }
    String group = VERSION.matcher(typed.substring(dot + 1)).replaceFirst("");
    return key.group().isEmpty()
        ? group.isEmpty() || BUILT_IN_GROUP.matcher(group).matches()
        : !group.isEmpty() && (key.group() + ".").startsWith(group + ".");
  }

  private static boolean meansResource(String kind, String resource) {
    return resource.equals(SHORT.getOrDefault(kind, kind))
        || resource.equals(kind + "s")
        || resource.equals(kind + "es")
        || (kind.endsWith("y") && resource.equals(kind.substring(0, kind.length() - 1) + "ies"));
  }

  /// {@return the singular of a built-in resource}
  static String singular(String resource) {
    return resource.equals("endpoints")
        ? resource
        : resource.replaceFirst("ies$", "ys").replaceFirst("(?<=ss)es$|s$", "");
  }
}
