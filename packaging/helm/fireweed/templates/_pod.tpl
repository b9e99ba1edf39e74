{{/* The pod of the StatefulSet. Nothing in it depends on replicas, so scaling restarts no member. */}}

{{- define "fireweed.pod" -}}
{{- $isMember := not .Values.externalEndpoints -}}
metadata:
  labels:
    {{- merge (include "fireweed.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 4 }}
  annotations:
    kubectl.kubernetes.io/default-container: fireweed
    {{- /* Fireweed applies all other settings while it runs. */}}
    fireweed/repository-checksum: {{ list .Values.repository .Values.clusterName | toJson | sha256sum | quote }}
    {{- /* A pod gets its workload identity when it is created. */}}
    {{- with (.Values.serviceAccount).annotations }}
    fireweed/account-checksum: {{ toJson . | sha256sum | quote }}
    {{- end }}
    {{- $annotations := .Values.podAnnotations | default dict | deepCopy }}
    {{- if $isMember }}
    {{- /* The proxy of a service mesh accepts every connection, so a stopped member would seem to run. */}}
    {{- range list "traffic.sidecar.istio.io/excludeInboundPorts" "traffic.sidecar.istio.io/excludeOutboundPorts" "config.linkerd.io/skip-inbound-ports" "config.linkerd.io/skip-outbound-ports" }}
      {{- $_ := append (get $annotations . | nospace | splitList ",") "2380" | compact | uniq | join "," | set $annotations . }}
    {{- end }}
    {{- end }}
    {{- with $annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "fireweed.podSettings" . | nindent 2 }}
  terminationGracePeriodSeconds: 55
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints: {{ toJson . }}
  {{- end }}
  {{- if $isMember }}
  shareProcessNamespace: true
  affinity:
    podAntiAffinity:
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "fireweed.selector" . | fromYaml)) }}
      {{- if eq .Values.separateNodes "required" }}
      requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $term }}}]
      {{- end }}
  initContainers:
    {{- /* The image of etcd has no shell. */}}
    - name: tools
      image: {{ include "fireweed.image" . | quote }}
      {{- include "fireweed.containerSettings" . | nindent 6 }}
      command: [cp, -f, /usr/libexec/fireweed/busybox, /usr/libexec/fireweed/run-etcd, /tools]
      resources: {{ toJson .Values.fireweed.resources }}
      volumeMounts:
        - {name: tools, mountPath: /tools}
  {{- end }}
  containers:
    {{- if $isMember }}
    {{- include "fireweed.etcdContainer" . | nindent 4 }}
    {{- end }}
    {{- include "fireweed.fireweedContainer" . | nindent 4 }}
  volumes:
    - {name: configuration, configMap: {name: {{ include "fireweed.name" . | quote }}}}
    - {name: tmp, emptyDir: {}}
    {{- if $isMember }}
    - {name: tools, emptyDir: {}}
    {{- end }}
    {{- with .Values.tls.secret }}
    - {name: tls, secret: {secretName: {{ quote . }}}}
    {{- end }}
    {{- /* A missing Secret that only Fireweed needs must not keep etcd from starting. */}}
    {{- with .Values.storageSecret }}
    - {name: storage-secret, secret: {secretName: {{ quote . }}, optional: {{ $isMember }}}}
    {{- end }}
    {{- with .Values.auth.secret }}
    - {name: auth, secret: {secretName: {{ quote . }}, optional: {{ $isMember }}}}
    {{- end }}
    {{- with .Values.encryption.linkKeySecret }}
    - {name: encryption, secret: {secretName: {{ quote . }}, optional: {{ $isMember }}}}
    - {name: kit, secret: {secretName: {{ quote $.Values.encryption.kitSecret }}, optional: true}}
    {{- end }}
    {{- range .Values.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{- define "fireweed.etcdContainer" -}}
- name: etcd
  image: {{ quote .Values.etcd.image }}
  {{- include "fireweed.containerSettings" . | nindent 2 }}
  command: [/tools/busybox, sh, /tools/run-etcd, run, {{ quote .Values.etcd.program }}]
  args:
    - --name=$(POD_NAME)
    - --listen-client-urls={{ include "fireweed.scheme" . }}://0.0.0.0:2379
    - --listen-peer-urls={{ include "fireweed.scheme" . }}://0.0.0.0:2380
    - --listen-metrics-urls=http://0.0.0.0:2381
    - --advertise-client-urls={{ include "fireweed.ownUrl" . }}:2379
    - --initial-advertise-peer-urls={{ include "fireweed.ownUrl" . }}:2380
    {{- if .Values.tls.secret }}
    {{- $files := include "fireweed.tlsFiles" . | fromYaml }}
    - --peer-cert-file={{ $files.cert }}
    - --peer-key-file={{ $files.key }}
    - --peer-trusted-ca-file={{ $files.cacert }}
    - --peer-client-cert-auth
    - --cert-file={{ $files.cert }}
    - --key-file={{ $files.key }}
    {{- if .Values.tls.clientCertificates }}
    - --trusted-ca-file={{ $files.cacert }}
    - --client-cert-auth
    {{- end }}
    {{- end }}
    {{- range $flag, $value := .Values.etcd.flags }}
    - {{ printf "--%s=%v" $flag $value | quote }}
    {{- end }}
  env:
    - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: ETCD_DATA_DIR, value: /var/lib/etcd/data}
    - {name: BUSYBOX, value: /tools/busybox}
  ports:
    - {name: client, containerPort: 2379}
    - {name: peer, containerPort: 2380}
    - {name: etcd-metrics, containerPort: 2381}
  {{- /*
  DNS may give a restarted pod's old address for 30 seconds. Without this pause, a rolling upgrade or a drain
  stops the third member before the other two have found each other. Clients leave the pod meanwhile.
  */}}
  lifecycle:
    preStop: {exec: {command: [/tools/busybox, sleep, "12"]}}
  {{- /* There is no liveness probe: a member may have to wait for a recovery for hours. */}}
  readinessProbe:
    exec:
      command: [/tools/busybox, sh, /tools/run-etcd, ready, "http://127.0.0.1:2381/readyz"]
    periodSeconds: 5
    timeoutSeconds: 5
  resources: {{ toJson .Values.etcd.resources }}
  volumeMounts:
    - {name: data, mountPath: /var/lib/etcd}
    - {name: tools, mountPath: /tools, readOnly: true}
    {{- if .Values.tls.secret }}
    - {name: tls, mountPath: /secrets/tls, readOnly: true}
    {{- end }}
    {{- range .Values.etcd.volumeMounts }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{- define "fireweed.fireweedContainer" -}}
- name: fireweed
  image: {{ include "fireweed.image" . | quote }}
  {{- include "fireweed.containerSettings" . | nindent 2 }}
  {{- if .Values.externalEndpoints }}
  command: [fireweed, run]
  {{- /* Not /healthz, which fails with every alarm. */}}
  readinessProbe:
    tcpSocket: {port: metrics}
    periodSeconds: 5
  {{- else }}
  {{- /* A container that ends or fails a probe would take a healthy member out of the Service. */}}
  command:
    - sh
    - -c
    - |
      trap 'kill $!; wait; exit 0' TERM INT
      while true; do
        fireweed node run &
        wait $!
        echo "fireweed has ended with exit code $?, and starts again in 10 s" >&2
        sleep 10 &
        wait $!
      done
  {{- /* The agent outlives the member, and saves its last writes. */}}
  lifecycle:
    preStop: {exec: {command: [sleep, "14"]}}
  {{- end }}
  {{- /* put-back writes its plans into the current directory. */}}
  workingDir: /tmp
  {{- with .Values.storageSecret }}
  envFrom:
    - secretRef: {name: {{ quote . }}, optional: {{ not $.Values.externalEndpoints }}}
  {{- end }}
  env:
    - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
    - {name: TMPDIR, value: /tmp}
    {{- if .Values.storageSecret }}
    {{- /* envFrom misses a Secret that is created or changed after the pod has started. */}}
    - {name: FIREWEED_ENVIRONMENT_DIR, value: /secrets/storage-secret}
    {{- end }}
    {{- if .Values.encryption.recipients }}
    - {name: FIREWEED_IDENTITY, value: /secrets/kit/recovery-kit.txt}
    - {name: FIREWEED_KIT_SECRET, value: {{ quote .Values.encryption.kitSecret }}}
    {{- else }}
    {{- /* Without keys, the chart renders only with allowUnencryptedBackups. */}}
    - {name: FIREWEED_ENCRYPT, value: "false"}
    {{- end }}
    {{- include "fireweed.etcdctlVariables" (dict "Values" .Values "url" (printf "%s:2379" (include "fireweed.ownUrl" .))) | nindent 4 }}
    {{- range .Values.fireweed.env }}
    - {{ toJson . }}
    {{- end }}
  ports:
    - {name: metrics, containerPort: 9479}
  resources: {{ toJson .Values.fireweed.resources }}
  volumeMounts:
    - {name: data, mountPath: /var/lib/etcd}
    - {name: configuration, mountPath: /etc/fireweed, readOnly: true}
    - {name: tmp, mountPath: /tmp}
    {{- if .Values.storageSecret }}
    - {name: storage-secret, mountPath: /secrets/storage-secret, readOnly: true}
    {{- end }}
    {{- if .Values.tls.secret }}
    - {name: tls, mountPath: /secrets/tls, readOnly: true}
    {{- end }}
    {{- if .Values.auth.secret }}
    - {name: auth, mountPath: /secrets/auth, readOnly: true}
    {{- end }}
    {{- if .Values.encryption.recipients }}
    - {name: encryption, mountPath: /secrets/encryption, readOnly: true}
    - {name: kit, mountPath: /secrets/kit, readOnly: true}
    {{- end }}
    {{- range .Values.fireweed.volumeMounts }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
