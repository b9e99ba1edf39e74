{{/*
Fails until the encryption of the backups and the access to etcd are each set or declined. One message
asks for both, and begins with the values that change nothing, because an upgrade may have led here.
*/}}
{{- define "fireweed.checkExposure" }}
  {{- $asksForKeys := not (or .Values.encryption.recipients .Values.allowUnencryptedBackups) }}
  {{- $isGuarded := or .Values.auth.secret (and .Values.tls.secret .Values.tls.clientCertificates) }}
  {{- $asksForAccess := not (or $isGuarded .Values.externalEndpoints .Values.allowAnonymousAccess) }}
  {{- if or $asksForKeys $asksForAccess }}
    {{- fail (include "fireweed.exposureMessage" (dict "keys" $asksForKeys "access" $asksForAccess)) }}
  {{- end }}
{{- end }}

{{- define "fireweed.exposureMessage" -}}
with these values,
{{- if .keys }} the backups are not encrypted{{ end }}
{{- if and .keys .access }}, and{{ end }}
{{- if .access }} any pod can read and change everything in etcd{{ end }}; nothing was changed.

To keep an existing release as it is, or to accept that, add to your values:
{{ if .keys }}
allowUnencryptedBackups: true
{{- end }}
{{- if .access }}
allowAnonymousAccess: true
{{- end }}
{{- if .keys }}

To encrypt, make a new repository as "Prepare the repository" in docs/helm.md describes, and add:

encryption: {recipients: [PUBLIC_KEY_OF_THE_RECOVERY_KIT], linkKeySecret: link-key}
{{- end }}
{{- if .access }}

To require a client certificate or a login in a new cluster, make the Secrets as "Run a cluster" in
docs/helm.md describes, and add one line or both. A cluster that exists gets neither from these values.

tls: {secret: etcd-tls, clientCertificates: true}
auth: {secret: etcd-root}
{{- end }}
{{- end }}
