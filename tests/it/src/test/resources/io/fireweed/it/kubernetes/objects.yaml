# One object or more of every kind that Kubernetes 1.34 stores by default. Every address is on
# loopback, and no webhook matches anything.
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {tier: gold}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: clerk, namespace: shop}
automountServiceAccountToken: false
secrets: [{name: till}]
imagePullSecrets: [{name: till}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
immutable: false
data: {colour: pink, empty: "", file.txt: "one\ntwo\n"}
binaryData: {logo: AAECA/8=, nothing: ""}
---
apiVersion: v1
kind: Secret
metadata: {name: till, namespace: shop}
stringData: {pin: open-sesame, none: ""}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: shop}
value: -5
preemptionPolicy: Never
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: shop}
handler: runc
overhead: {podFixed: {cpu: 10m}}
scheduling: {nodeSelector: {disk: ssd}, tolerations: [{operator: Exists}]}
---
apiVersion: v1
kind: Pod
metadata: {name: rich, namespace: shop, finalizers: [shop.test/keep]}
spec:
  serviceAccountName: clerk
  priorityClassName: shop
  runtimeClassName: shop
  terminationGracePeriodSeconds: 0
  enableServiceLinks: false
  securityContext: {runAsUser: 0, supplementalGroups: [0, 5000000], sysctls: [{name: kernel.shm_rmid_forced, value: "0"}]}
  hostAliases: [{ip: 127.0.0.9, hostnames: [a, b]}]
  dnsConfig: {options: [{name: ndots, value: ""}]}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, podAffinityTerm: {topologyKey: zone, labelSelector: {}, namespaceSelector: {}}}
  topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
  resourceClaims: [{name: card, resourceClaimName: card}]
  initContainers: [{name: first, image: first, restartPolicy: Always}]
  containers:
    - name: web
      image: web:1
      args: ["", --flag, "-", "a: b", "1", "true"]
      stdin: true
      ports: [{containerPort: 80, name: http}, {containerPort: 53, protocol: UDP, hostPort: 53}]
      env:
        - {name: EMPTY}
        - {name: A, valueFrom: {configMapKeyRef: {name: settings, key: colour, optional: false}}}
        - {name: B, valueFrom: {secretKeyRef: {name: till, key: pin}}}
        - {name: C, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: D, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
      envFrom: [{configMapRef: {name: settings}}, {prefix: T_, secretRef: {name: till}}]
      resources: {limits: {cpu: 1500m, memory: 1Gi}, requests: {cpu: "1", memory: 129e6}, claims: [{name: card}]}
      livenessProbe: {httpGet: {port: http, httpHeaders: [{name: A, value: ""}]}}
      readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 0}
      startupProbe: {grpc: {port: 81}}
      lifecycle: {postStart: {exec: {command: [sh]}}, preStop: {sleep: {seconds: 0}}}
      securityContext: {allowPrivilegeEscalation: false, privileged: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: scratch, mountPath: /scratch, readOnly: false}]
  volumes:
    - {name: scratch, emptyDir: {}}
    - {name: memory, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
    - {name: settings, configMap: {name: settings, defaultMode: 0, items: [{key: colour, path: c}]}}
    - {name: till, secret: {secretName: till}}
    - {name: data, persistentVolumeClaim: {claimName: data}}
    - {name: host, hostPath: {path: /srv}}
    - name: all
      projected:
        sources:
          - configMap: {name: settings}
          - secret: {name: till}
          - serviceAccountToken: {path: token}
          - downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}
    - name: own
      ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: web, namespace: shop}
template: {spec: {containers: [{name: web, image: web}]}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: old, namespace: shop}
spec: {replicas: 0, template: {metadata: {labels: {app: old}}, spec: {containers: [{name: web, image: web}]}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  strategy: {rollingUpdate: {maxSurge: 50%, maxUnavailable: 0}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: shop}
spec:
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {hostNetwork: true, containers: [{name: agent, image: agent}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: once, namespace: shop}
spec:
  backoffLimit: 0
  podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [1, 42]}}]}
  template: {spec: {restartPolicy: Never, containers: [{name: once, image: once}]}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: yearly, namespace: shop}
spec:
  schedule: "*/5 0 1 1 *"
  suspend: true
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: once, image: once}]}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: absent}
  maxReplicas: 3
  metrics:
    - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
    - {type: Pods, pods: {metric: {name: orders}, target: {type: AverageValue, averageValue: 1k}}}
  behavior: {scaleUp: {stabilizationWindowSeconds: 0}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {type: NodePort, selector: {app: web}, ports: [{name: a, port: 80, targetPort: http}, {name: b, port: 81}]}
---
apiVersion: v1
kind: Service
metadata: {name: headless, namespace: shop}
spec: {clusterIP: None}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: shop}
spec: {controller: shop.test/ingress, parameters: {kind: ConfigMap, name: settings}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop}
spec:
  tls: [{hosts: [shop.test], secretName: till}]
  rules:
    - host: "*.shop.test"
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
    - host: bare.shop.test
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web, namespace: shop}
spec:
  podSelector: {}
  ingress: [{}, {from: [{ipBlock: {cidr: 127.0.0.0/8, except: [127.1.0.0/16]}}], ports: [{port: 80, endPort: 90}]}]
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: shop}
spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 1Ti}}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota, namespace: shop}
spec: {hard: {services.loadbalancers: "0", count/widgets.shop.test: "10"}}
---
apiVersion: v1
kind: Node
metadata: {name: shop-1}
spec: {unschedulable: true, taints: [{key: shop, effect: NoExecute, timeAdded: "2020-02-29T23:59:59Z"}]}
status: {capacity: {cpu: "2"}, daemonEndpoints: {kubeletEndpoint: {Port: 1}}, images: [{names: [web], sizeBytes: 5000000000}]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: shop-data}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  csi: {driver: disks.shop.test, volumeHandle: "1", volumeAttributes: {a: b}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: shop}
spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: shop}
provisioner: disks.shop.test
allowVolumeExpansion: false
parameters: {speed: "7200"}
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: disks.shop.test}
spec: {attachRequired: false, tokenRequests: [{audience: ""}]}
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: shop-1}
spec: {drivers: [{name: disks.shop.test, nodeID: "1", allocatable: {count: 0}}]}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: disks, namespace: shop}
storageClassName: shop
capacity: 1Ti
nodeTopology: {}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: shop}
spec: {attacher: disks.shop.test, nodeName: shop-1, source: {persistentVolumeName: absent}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: shop}
driverName: disks.shop.test
parameters: {iops: "500"}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: shop}
spec:
  selectors: [{cel: {expression: device.driver == "cards.shop.test"}}]
  config: [{opaque: {driver: cards.shop.test, parameters: {kind: Card, share: 0.5, list: [1, null, {}]}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: card, namespace: shop}
spec: {devices: {requests: [{name: one, exactly: {deviceClassName: shop}}]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: card, namespace: shop}
spec: {spec: {devices: {requests: [{name: one, firstAvailable: [{name: a, deviceClassName: shop}]}]}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: shop}
spec:
  driver: cards.shop.test
  allNodes: true
  pool: {name: shop, generation: 0, resourceSliceCount: 1}
  devices:
    - name: card
      attributes: {a: {int: 0}, b: {bool: false}, c: {string: ""}, d: {version: 1.0.0}}
      capacity: {memory: {value: 8Gi}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: nothing, namespace: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: clerk, namespace: shop}
roleRef: {kind: Role, name: nothing}
subjects: [{kind: ServiceAccount, name: clerk}, {kind: User, name: ann}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "shop:reader"}
rules: [{apiGroups: ["", "*"], resources: [pods], verbs: [get]}, {nonResourceURLs: [/healthz], verbs: [get]}]
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: shop}
spec:
  signerName: shop.test/signer
  usages: [client auth]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IRUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWMyaHZjREJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSApBMElBQkpSTEFRL0FYU3FlQzhJT3l0d0ZZSGxMWlhldFkvYXFIQlo3ZHg3N3ZGY2RmaVdWVTdXU2NHQnFlOUlKCjJjakN2SEk1Q2dqTHZSQUZBSlk0UmRKcVRSR2dBREFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUFCcGRlYmZTTHQKbk5OSEd5bTB5RG5vMURBdVRqWS9udk1ZcUs3SGxsSUZLZ0loQUlha3dKcWY1R0tLU2NrUHdBWVFOdnRjMElnUgozT2JJYVFEQ3ZpTmNwdThaCi0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: leader, namespace: shop}
spec: {holderIdentity: "", leaseTransitions: 0, acquireTime: "1969-12-31T23:59:59.000120Z", renewTime: "2026-01-01T00:00:00.000000Z"}
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: sold, namespace: shop}
eventTime: "2026-01-01T00:00:00.500000Z"
reportingController: shop.test/till
reportingInstance: one
action: Sell
reason: Sold
type: Normal
regarding: {kind: Pod, name: rich, namespace: shop}
series: {count: 2, lastObservedTime: "2026-01-01T00:00:01.000001Z"}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: shop}
spec: {type: Limited, limited: {nominalConcurrencyShares: 0, limitResponse: {type: Reject}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: shop}
webhooks:
  - name: check.shop.test
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {namespace: shop, name: web, path: /check}, caBundle: AAEC}
    rules: [{operations: [CREATE], apiGroups: [absent.test], apiVersions: [v1], resources: [nothings]}]
    matchConditions: [{name: never, expression: "false"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: shop}
webhooks:
  - name: change.shop.test
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {namespace: shop, name: web}}
    rules: [{operations: ["*"], apiGroups: [absent.test], apiVersions: ["*"], resources: ["*"]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: shop}
spec:
  matchConstraints:
    resourceRules: [{operations: [CREATE], apiGroups: [absent.test], apiVersions: [v1], resources: [nothings], resourceNames: [one]}]
  variables: [{name: limit, expression: "5"}]
  validations: [{expression: "variables.limit > 1 && 1 < 2", message: too many}]
  auditAnnotations: [{key: seen, valueExpression: "'yes'"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: shop}
spec: {policyName: shop, validationActions: [Audit]}
---
apiVersion: shop.test/v1
kind: Cart
metadata: {name: anns, namespace: shop}
spec:
  numbers: [0, -1, 9007199254740993, 0.5, 1234567.5, 0.00001, 1.0e-9, 1.0e+30, -2.25]
  others: [true, null, {}, [], [[1, 2], [{a: b, c: [d]}]], "ü€", "tab\t"]
