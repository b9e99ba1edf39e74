{{/* What the pods of the StatefulSet share with the pod of `helm test`: their rights, and the way to etcd. */}}

{{- define "fireweed.podSettings" -}}
automountServiceAccountToken: false
{{- /* etcd would take the variables of a Service named etcd for its own settings. */}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with include "fireweed.serviceAccount" . }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- range $name, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $name }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "fireweed.containerSettings" -}}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The section cluster.tls of the configuration. A member always needs its certificate, for the peer ports. */}}
{{- define "fireweed.tlsFiles" -}}
cacert: /secrets/tls/{{ .Values.tls.caEntry }}
{{- if or .Values.tls.clientCertificates (not .Values.externalEndpoints) }}
cert: /secrets/tls/{{ .Values.tls.certEntry }}
key: /secrets/tls/{{ .Values.tls.keyEntry }}
{{- end }}
{{- end }}

{{/* The variables of etcdctl. `url` is its endpoint, unless etcd is external. */}}
{{- define "fireweed.etcdctlVariables" -}}
- {name: ETCDCTL_ENDPOINTS, value: {{ join "," .Values.externalEndpoints | default .url | quote }}}
{{- if .Values.tls.secret }}
{{- range $name, $file := include "fireweed.tlsFiles" . | fromYaml }}
- {name: ETCDCTL_{{ upper $name }}, value: {{ $file }}}
{{- end }}
{{- end }}
{{- with .Values.auth.secret }}
- {name: ETCDCTL_USER, value: {{ quote $.Values.auth.user }}}
- name: ETCDCTL_PASSWORD
  valueFrom:
    secretKeyRef: {name: {{ quote . }}, key: {{ quote $.Values.auth.passwordEntry }}, optional: true}
{{- end }}
{{- end }}
