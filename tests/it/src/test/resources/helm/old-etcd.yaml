# Somebody else's etcd. As in Bitnami's chart, each member also advertises the shared Service.
apiVersion: v1
kind: Service
metadata: {name: old-etcd}
spec:
  selector: {app: old-etcd}
  ports: [{port: 2379}]
---
apiVersion: v1
kind: Service
metadata: {name: old-pods}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: old-etcd}
  ports: [{port: 2379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: old-etcd}
spec:
  replicas: 3
  serviceName: old-pods
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: old-etcd}
  template:
    metadata:
      labels: {app: old-etcd}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: etcd
          image: registry.k8s.io/etcd:3.6.5-0
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 70m}}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: DOMAIN, value: old-pods.moving.svc.cluster.local}
            - {name: ETCDCTL_ENDPOINTS, value: "https://$(POD).$(DOMAIN):2379"}
            - {name: ETCDCTL_CACERT, value: /tls/ca.crt}
            - {name: ETCDCTL_CERT, value: /tls/tls.crt}
            - {name: ETCDCTL_KEY, value: /tls/tls.key}
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/data/etcd
            - --listen-client-urls=https://0.0.0.0:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --advertise-client-urls=https://$(POD).$(DOMAIN):2379,https://old-etcd.moving.svc.cluster.local:2379
            - --initial-advertise-peer-urls=http://$(POD).$(DOMAIN):2380
            - --initial-cluster=old-etcd-0=http://old-etcd-0.$(DOMAIN):2380,old-etcd-1=http://old-etcd-1.$(DOMAIN):2380,old-etcd-2=http://old-etcd-2.$(DOMAIN):2380
            - --cert-file=/tls/tls.crt
            - --key-file=/tls/tls.key
            - --trusted-ca-file=/tls/ca.crt
            - --bcrypt-cost=4
          readinessProbe: {httpGet: {path: /readyz, port: 2381}, periodSeconds: 3, timeoutSeconds: 10}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tls, mountPath: /tls}
      volumes:
        - {name: tls, secret: {secretName: etcd-tls}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
