apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fireweed-agent
  labels: {app.kubernetes.io/name: fireweed}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: fireweed}
  template:
    metadata:
      labels: {app.kubernetes.io/name: fireweed}
    spec:
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations:
        - operator: Exists
      priorityClassName: system-node-critical
      # The agent finds its member by the node's address, and never calls the API server.
      hostNetwork: true
      dnsPolicy: Default
      automountServiceAccountToken: false
      # It stores what it has before it ends.
      terminationGracePeriodSeconds: 40
      containers:
        # No probe: /healthz fails with every alarm, which a restart would not mend.
        - name: agent
          image: fireweed
          imagePullPolicy: IfNotPresent
          command: [fireweed, run, -c, /etc/fireweed/fireweed.yaml]
          env:
            - {name: STATE_DIRECTORY, value: /var/lib/fireweed}
          ports:
            - {name: metrics, containerPort: 9479}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 1Gi}
          # Only root may read the keys. As their owner it needs no capability.
          securityContext:
            runAsUser: 0
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: configuration, mountPath: /etc/fireweed, readOnly: true}
            - {name: machine-id, mountPath: /etc/machine-id, readOnly: true}
            - {name: work, mountPath: /var/lib/fireweed}
            - {name: tmp, mountPath: /tmp}
            - {name: kubernetes, mountPath: /etc/kubernetes, readOnly: true}
            - {name: kubelet-configuration, mountPath: /var/lib/kubelet/config.yaml, readOnly: true}
            - {name: kubelet-flags, mountPath: /var/lib/kubelet/kubeadm-flags.env, readOnly: true}
            - {name: kubelet-keys, mountPath: /var/lib/kubelet/pki, readOnly: true}
            - {name: etcd, mountPath: /var/lib/etcd, readOnly: true}
            - {name: units, mountPath: /etc/systemd/system, readOnly: true}
      volumes:
        - {name: configuration, secret: {secretName: fireweed, defaultMode: 0600}}
        - {name: machine-id, hostPath: {path: /etc/machine-id, type: File}}
        - {name: work, hostPath: {path: /var/lib/fireweed, type: DirectoryOrCreate}}
        - {name: tmp, emptyDir: {}}
        - {name: kubernetes, hostPath: {path: /etc/kubernetes, type: Directory}}
        - {name: kubelet-configuration, hostPath: {path: /var/lib/kubelet/config.yaml, type: File}}
        - {name: kubelet-flags, hostPath: {path: /var/lib/kubelet/kubeadm-flags.env, type: File}}
        - {name: kubelet-keys, hostPath: {path: /var/lib/kubelet/pki, type: Directory}}
        - {name: etcd, hostPath: {path: /var/lib/etcd, type: Directory}}
        - {name: units, hostPath: {path: /etc/systemd/system, type: Directory}}
