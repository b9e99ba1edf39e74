{{/* Refusals that the schema cannot express or explain. */}}

{{- define "fireweed.checkValues" }}
  {{- $_ := required "repository is required: name the place for the backups, such as s3://backups/etcd" .Values.repository }}
  {{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" (include "fireweed.name" .)) }}
    {{- fail "the name must begin with a letter, and have no dot and at most 52 characters: set fullnameOverride" }}
  {{- end }}
  {{- if ne (empty .Values.encryption.recipients) (empty .Values.encryption.linkKeySecret) }}
    {{- fail "encryption.recipients and encryption.linkKeySecret require each other: both keys are in the recovery kit" }}
  {{- end }}
  {{- if and (.Values.serviceAccount).annotations (not (.Values.serviceAccount).create) }}
    {{- fail "serviceAccount.annotations requires serviceAccount.create: the chart does not change an existing account" }}
  {{- end }}
  {{- if hasPrefix "file:" .Values.repository }}
    {{- $isMounted := false }}
    {{- range .Values.fireweed.volumeMounts }}
      {{- $isMounted = or $isMounted (hasPrefix (printf "file:%s/" (clean .mountPath)) (printf "%s/" (clean $.Values.repository))) }}
    {{- end }}
    {{- if not $isMounted }}
      {{- fail "a file: repository would be lost with the pod: mount a shared volume there with extraVolumes and fireweed.volumeMounts" }}
    {{- end }}
  {{- end }}
  {{- if and (not .Values.externalEndpoints) (ne .Values.auth.user "root") }}
    {{- fail "auth.user must be root, unless externalEndpoints is set" }}
  {{- end }}
  {{- if and (not .Values.externalEndpoints) (regexMatch `/etcd:v?3\.([0-4]\.|5\.([0-9]|10)\b)` .Values.etcd.image) }}
    {{- fail "etcd.image is too old: it lacks /readyz, so no pod would become ready. Use 3.5.24 or later" }}
  {{- end }}
  {{- $reserved := "^(name|(data|wal)-dir|config-file|force-new-cluster|initial-cluster.*|discovery.*|.*-(client|peer|metrics)-urls|(peer-)?(auto-tls|cert-file|key-file))$" }}
  {{- range keys .Values.etcd.flags }}
    {{- if regexMatch $reserved . }}
      {{- fail (printf "etcd.flags.%s cannot be set, because the chart manages the members' names, directories, addresses and certificates" .) }}
    {{- end }}
  {{- end }}
  {{- include "fireweed.checkExposure" . }}
{{- end }}

{{/* Claims outlive their release, and other charts give theirs the same names. A claim has the labels of its pods. */}}
{{- define "fireweed.checkClaims" }}
  {{- range include "fireweed.podCount" . | int | until }}
    {{- $claim := printf "data-%s-%d" (include "fireweed.name" $) . }}
    {{- $labels := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim | dig "metadata" "labels" dict }}
    {{- $owner := coalesce (get $labels "app.kubernetes.io/name") (get $labels "app") "fireweed" }}
    {{- if and $.Release.IsInstall (ne $owner "fireweed") }}
      {{- fail (printf "the volume claim %s belongs to another chart, and this release would use it; nothing was changed. Choose another release name" $claim) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Compares the values with the release that is installed. `helm template` finds none. */}}
{{- define "fireweed.checkUpgrade" }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "fireweed.name" .) }}
    {{- $wasCluster := eq (get .spec.selector.matchLabels "app.kubernetes.io/component") "member" }}
    {{- if ne $wasCluster (empty $.Values.externalEndpoints) }}
      {{- fail "externalEndpoints cannot be added or removed; nothing was changed. Install a new release instead" }}
    {{- end }}
    {{- if not (has (get .metadata.annotations "fireweed/persistence") (list "" (toJson $.Values.persistence))) }}
      {{- fail "a StatefulSet cannot change persistence; nothing was changed. See \"Enlarge the volumes\" in docs/helm/operate.md" }}
    {{- end }}
    {{- if $wasCluster }}
      {{- if ne (get .metadata.annotations "fireweed/member-url") (include "fireweed.ownUrl" $) }}
        {{- fail "this change of tls.secret or clusterDomain would change the members' addresses; nothing was changed. Move into a new release instead" }}
      {{- end }}
      {{- include "fireweed.checkQuorum" (merge (dict "installed" .) $) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/*
A StatefulSet ignores the disruption budget. It restarts its pods from the last to the first, and does
not wait for an unready pod until it has come to that pod.
*/}}
{{- define "fireweed.checkQuorum" }}
  {{- $before := int .installed.spec.replicas }}
  {{- $after := int .Values.replicas }}
  {{- $quorum := add1 (div $before 2) }}
  {{- $ready := 0 }}
  {{- $isLastReady := false }}
  {{- range until (int (min $before $after)) }}
    {{- $isLastReady = false }}
    {{- range lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" (include "fireweed.name" $) .) | dig "status" "conditions" list }}
      {{- if and (eq .type "Ready") (eq .status "True") }}
        {{- $ready = add1 $ready }}
        {{- $isLastReady = true }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- $isChanged := ne (get .installed.metadata.annotations "fireweed/pod-checksum") (include "fireweed.pod" . | sha256sum) }}
  {{- $restarts := and $isChanged (eq .Values.updateStrategy "RollingUpdate") }}
  {{- if and (gt $before 1) (ge (dig "status" "readyReplicas" 0 .installed | int) $quorum) }}
    {{- if and (lt $after $before) (or $restarts (lt $ready $quorum)) }}
      {{- fail "lowering replicas would lose the quorum; nothing was changed. Go only from 5 to 3, while the first three pods are ready, and change nothing else" }}
    {{- else if and $restarts $isLastReady (le $ready $quorum) }}
      {{- fail "restarting a pod would lose the quorum, because another is not ready; nothing was changed. Repair that pod first, or set updateStrategy=OnDelete and delete that pod first" }}
    {{- end }}
  {{- end }}
{{- end }}
