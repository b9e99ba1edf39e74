{{- /* `helm test`: etcd answers, and every agent has a backup and no alarm. Only a pod that has failed stays, for its log. */ -}}
{{- /* `helm template` gets no list, not even an empty one. Whoever applies its output would run this pod at once. */ -}}
{{- if hasKey (lookup "apps/v1" "StatefulSet" .Release.Namespace "") "items" -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "fireweed.name" . }}-test
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge (dict "app.kubernetes.io/component" "test") .Values.podLabels | toJson }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "fireweed.podSettings" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: test
      image: {{ include "fireweed.image" . | quote }}
      {{- include "fireweed.containerSettings" . | nindent 6 }}
      command:
        - sh
        - -ec
        - |
          ask() { wget -q -T 10 -Y off -O - "http://$pod.{{ include "fireweed.podDomain" . }}:9479/$1"; }
          etcdctl endpoint health --dial-timeout 30s --command-timeout 30s
          deadline=$(($(date +%s) + 120))
          for number in {{ include "fireweed.podCount" . | int | until | join " " }}; do
            pod={{ include "fireweed.name" . }}-$number
            until ask healthz >/dev/null && ask metrics | grep -q 'point="stored"'; do
              if [ "$(date +%s)" -gt $deadline ]; then
                echo "$pod has an alarm or no backup; see why with: kubectl exec -n {{ .Release.Namespace }} $pod -- fireweed status"
                exit 1
              fi
              sleep 3
            done
            echo "$pod has a backup and no alarm"
          done
      env:
        {{- include "fireweed.etcdctlVariables" (dict "Values" .Values "url" (include "fireweed.serviceUrl" .)) | nindent 8 }}
      resources: {{ toJson .Values.fireweed.resources }}
  {{- with .Values.tls.secret }}
      volumeMounts:
        - {name: tls, mountPath: /secrets/tls, readOnly: true}
  volumes:
    - {name: tls, secret: {secretName: {{ quote . }}}}
  {{- end }}
{{- end }}
