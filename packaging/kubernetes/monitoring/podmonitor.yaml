apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: fireweed
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: fireweed}
  # The alerts expect the job to be called fireweed.
  jobLabel: app.kubernetes.io/name
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      # The label cluster is the agent's.
      honorLabels: true
