{{- include "fireweed.checkValues" . }}
{{- include "fireweed.checkClaims" . }}
{{- include "fireweed.checkUpgrade" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "fireweed.metadata" . | nindent 2 }}
  {{- /* The next upgrade compares these. */}}
  annotations:
    fireweed/member-url: {{ include "fireweed.ownUrl" . | quote }}
    fireweed/persistence: {{ toJson .Values.persistence | quote }}
    fireweed/pod-checksum: {{ include "fireweed.pod" . | sha256sum | quote }}
spec:
  replicas: {{ include "fireweed.podCount" . }}
  serviceName: {{ include "fireweed.name" . }}-headless
  {{- /* No member becomes ready until a majority runs. */}}
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
    {{- if eq .Values.updateStrategy "RollingUpdate" }}
    {{- /* Without this, a deleted pod comes back with the old values until the update has reached it. */}}
    rollingUpdate: {partition: 0}
    {{- end }}
  selector:
    matchLabels:
      {{- include "fireweed.selector" . | nindent 6 }}
  template:
    {{- include "fireweed.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
