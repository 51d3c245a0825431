# server/docs/operating/kubernetes.md explains the chart.

image:
  repository: rondo
  # Empty means the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# "false" makes a replicated server: each pod has all keys, and every Redis client works. It needs persistence, and 3 or
# 5 nodes. It can't change later.
sharded: true
# The number of pods. Mode raft needs at least 3.
nodes: 3
# async, replica or raft. Empty means async for a sharded cluster, and replica for a replicated server.
commitMode: ""
# Further directives, such as {maxmemory-policy: allkeys-lru}. Without persistence, a running cluster takes those of the
# cluster only from CONFIG SET.
config: {}

# An existing Secret with the keys "password" and "cluster-secret". Empty means the name of the StatefulSet.
secret: ""

# The limit for data follows from the memory limit: 2Gi holds 1152 MB.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}
javaOptions: ""

persistence:
  # Without it, data is only in memory, and a replaced pod is refilled. Mode raft needs it.
  enabled: true
  # A replicated server and mode raft need 4 x the limit for data + 512 MB, the others 3 x that limit. Add a tenth.
  size: 10Gi
  storageClass: ""

# Copies of a slot go to different zones. "label" takes the zone from topology.kubernetes.io/zone of the machine, and
# the machine's name if the pod does not get that label. "machine" always takes the name.
zoneFrom: label

stop:
  # A pod that is deleted first waits until the cluster can do without it, but at most this long. A single pod always
  # waits for the whole time, so choose 0 for it.
  waitSeconds: 600
  # Then it has this long to hand over its slots.
  handoverSeconds: 60

# A Service that shows the cluster as one plain server. Only for a sharded cluster.
gateway:
  enabled: true
  type: ClusterIP
  annotations: {}

tls:
  # An existing Secret with tls.crt, tls.key and ca.crt. With it, all clients need TLS. Nodes notice when it is renewed.
  secret: ""
  # Whether clients need a certificate.
  authClients: false

backup:
  # Either s3://BUCKET/PREFIX, with an existing Secret that has the variables of AWS, or a role of the service account...
  s3: ""
  s3Secret: ""
  # ...or an existing PersistentVolumeClaim that all pods can write (ReadWriteMany).
  claim: ""
  intervalSeconds: 86400
  keep: 7

# The identity of the pods. It needs no rights in Kubernetes.
serviceAccount:
  create: true
  # Empty means the name of the StatefulSet, or without "create" the default account of the namespace.
  name: ""
  # Such as eks.amazonaws.com/role-arn, for backups to S3 without keys.
  annotations: {}

networkPolicy:
  # Only the pods of the cluster reach the ports between nodes.
  enabled: true
  # Who reaches the ports for clients, and the one for metrics: peers of a NetworkPolicy. Empty means everybody.
  clients: []
  monitoring: []

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
