# A web server that ignores SIGTERM for its 45 s of grace. It answers with a Secret, a file from its
# volume, and an id that is new at each start.
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: Secret
metadata: {name: password, namespace: shop}
stringData: {word: sesame}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: stock, namespace: shop}
spec:
  volumeName: m2-a
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec:
  clusterIP: 10.96.0.80
  selector: {app: web}
  ports: [{port: 80}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 45
      containers:
        - name: web
          image: localhost/busybox:1
          command:
            - sh
            - -c
            - echo $word $(cat /stock/list /proc/sys/kernel/random/uuid) >/tmp/index.html; exec httpd -f -h /tmp
          envFrom: [secretRef: {name: password}]
          volumeMounts: [{name: stock, mountPath: /stock}]
      volumes: [{name: stock, persistentVolumeClaim: {claimName: stock}}]
