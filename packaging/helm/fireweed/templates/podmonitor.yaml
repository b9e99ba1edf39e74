{{- if .Values.monitoring.podMonitor -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "fireweed.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "fireweed.selector" . | nindent 6 }}
  {{- /* The alerts expect the job fireweed, and the agent's own label cluster. */}}
  jobLabel: app.kubernetes.io/name
  podMetricsEndpoints:
    - {port: metrics, interval: 15s, honorLabels: true}
    {{- if not .Values.externalEndpoints }}
    - port: etcd-metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: etcd/{{ .Release.Namespace }}/{{ include "fireweed.name" . }}}
    {{- end }}
{{- end }}
