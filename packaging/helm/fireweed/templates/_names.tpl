{{/* Names, labels and addresses. */}}

{{- define "fireweed.name" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{/* Empty for the default account. `helm upgrade --reuse-values` may give no section serviceAccount. */}}
{{- define "fireweed.serviceAccount" -}}
{{ with .Values.serviceAccountName }}{{ . }}{{ else }}{{ if (.Values.serviceAccount).create }}{{ include "fireweed.name" . }}{{ end }}{{ end }}
{{- end }}

{{- define "fireweed.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "fireweed.podCount" -}}
{{ if .Values.externalEndpoints }}1{{ else }}{{ .Values.replicas }}{{ end }}
{{- end }}

{{- define "fireweed.scheme" -}}
{{ if .Values.tls.secret }}https{{ else }}http{{ end }}
{{- end }}

{{/* What follows a pod's name in its address. */}}
{{- define "fireweed.podDomain" -}}
{{ include "fireweed.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* A pod's own URL without the port, for a container that has the variable POD_NAME. */}}
{{- define "fireweed.ownUrl" -}}
{{ include "fireweed.scheme" . }}://$(POD_NAME).{{ include "fireweed.podDomain" . }}
{{- end }}

{{- define "fireweed.serviceUrl" -}}
{{ include "fireweed.scheme" . }}://{{ include "fireweed.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:2379
{{- end }}

{{- define "fireweed.selector" -}}
app.kubernetes.io/name: fireweed
app.kubernetes.io/instance: {{ include "fireweed.name" . | quote }}
app.kubernetes.io/component: {{ if .Values.externalEndpoints }}agent{{ else }}member{{ end }}
{{- end }}

{{- define "fireweed.labels" -}}
{{ include "fireweed.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The metadata of an object that is named after the release. It ends with the labels. */}}
{{- define "fireweed.metadata" -}}
name: {{ include "fireweed.name" . | quote }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "fireweed.labels" . | nindent 2 }}
{{- end }}
