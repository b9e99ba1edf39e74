# For the Prometheus Operator. Add the labels by which your Prometheus selects monitors and rules.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
  - podmonitor.yaml
  - prometheusrule.yaml
