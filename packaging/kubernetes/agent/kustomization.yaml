# The agent on every node of the control plane. It needs the Secret "fireweed" with fireweed.yaml;
# see "Run the agent as a DaemonSet" in kubernetes.md of the manual.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
  - daemonset.yaml
images:
  # Name your copy of the image here, unless each node has imported it.
  - name: fireweed
    newName: localhost/fireweed
    newTag: 0.7.0-SNAPSHOT
