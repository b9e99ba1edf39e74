{{- if .Values.monitoring.rules -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "fireweed.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- /* Releases often have the same clusterName. */}}
  {{- $rules := .Files.Get "alerts.yaml" | replace "by (cluster" "by (namespace, cluster" }}
  {{- $rules | replace "journalctl -u fireweed-agent" "the log of the container fireweed" | nindent 2 }}
{{- end }}
