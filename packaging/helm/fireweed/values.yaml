# The guide is docs/helm.md. The chart creates no Secrets: it only names yours.

# Where the backups go, such as s3://backups/etcd. Required. Give each release its own.
repository: ""
# The cluster's folder in the repository. Keep it when you reinstall or move in.
# The alert rules tell two releases in one namespace apart only by this name.
clusterName: etcd
# A Secret with environment variables for the storage, such as AWS_ACCESS_KEY_ID. Changing it needs no restart.
storageSecret: ""

encryption:
  # The public keys from the recovery kit. Required, unless allowUnencryptedBackups is true.
  recipients: []
  # A Secret with the entry link-key, from the recovery kit. Required with recipients.
  linkKeySecret: ""
  # A Secret with the entry recovery-kit.txt. It needs to exist only while you read backups.
  kitSecret: recovery-kit
# Whether to run without recipients. Whoever can read the repository can then read every key and value.
allowUnencryptedBackups: false

# More sections of fireweed.yaml: backup, keep, pins, notify, drill, maintenance, ui, environment and rclone-conf.
# Without keep, such as {within: 7d, weekly: 4}, no backup is ever deleted.
# Without maintenance, no member is ever defragmented.
settings: {}

# The client URLs of an etcd that already runs. If you set them, the chart runs one agent and no etcd.
externalEndpoints: []

# The number of members: 1, 3 or 5.
replicas: 3

tls:
  # A Secret with the three entries below. A cluster cannot turn TLS on or off later.
  secret: ""
  caEntry: ca.crt
  certEntry: tls.crt
  keyEntry: tls.key
  # Whether etcd requires certificates from its clients. If an external etcd does not, the Secret needs only the CA.
  clientCertificates: true

auth:
  # A Secret with the user's password. A new cluster creates root with it, and turns authentication on.
  secret: ""
  passwordEntry: password
  # For an external etcd, this may be any user with the role root.
  user: root

# Whether to run a cluster that requires neither a client certificate nor a login. Any pod can then read and change it.
allowAnonymousAccess: false

# Fireweed's image. Each architecture has its own, so set nodeSelector if your nodes differ.
image:
  repository: localhost/fireweed
  # The chart's version, unless set.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

fireweed:
  # There is no memory limit, because a container that exceeds it is killed, which makes the pod unready.
  resources:
    requests: {cpu: 100m, memory: 384Mi}
  env: []
  # Mounts of extraVolumes, such as a share for a file: repository, rclone.conf or the storage's CA.
  volumeMounts: []

etcd:
  # Any image of etcd 3.5.24 or later, or Fireweed's.
  image: registry.k8s.io/etcd:3.6.18-0
  program: /usr/local/bin/etcd
  # More flags, without the dashes. Put numbers in quotes.
  flags:
    auto-compaction-retention: 1h
  resources:
    # On a busy node, the CPU requests let the member go before its backup.
    requests: {cpu: 250m, memory: 256Mi}
  volumeMounts: []

# Each pod's volume. Allow five times the size of the db, plus 2 GB. Uninstalling keeps the volumes.
persistence:
  size: 12Gi
  # The default class, unless set.
  storageClass: ""

# These need the Prometheus Operator.
monitoring:
  podMonitor: false
  # The rules cover all agents that a Prometheus scrapes, so turn them on in one release only.
  rules: false
  # The labels by which your Prometheus selects both.
  labels: {}

# Whether a separate node for each member is required or preferred.
separateNodes: required
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
# With OnDelete, an upgrade changes a pod only when you delete that pod.
updateStrategy: RollingUpdate

# The name of the StatefulSet and the Service. The release's name, unless set. Set it in a subchart.
fullnameOverride: ""
clusterDomain: cluster.local
# The pods' account, for storage that accepts a workload identity. It needs no rights in Kubernetes.
serviceAccountName: ""
serviceAccount:
  # Whether the chart creates that account. It is named like the StatefulSet, unless serviceAccountName is set.
  create: false
  annotations: {}
podLabels: {}
# The chart adds the peer port to the ports that Istio and Linkerd leave out.
podAnnotations: {}
extraVolumes: []
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  # etcd keeps its files from the group. With OnRootMismatch, another runAsUser could not read them.
  fsGroupChangePolicy: Always
  seccompProfile: {type: RuntimeDefault}
