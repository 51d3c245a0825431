# A cluster of three nodes. server/docs/start/installing.md says how to make the image and the Secret.
apiVersion: v1
kind: Service
metadata:
  name: rondo
  labels: {app: rondo}
spec:
  # Each pod gets a name, such as rondo-0.rondo. Clients connect to "rondo", and then find the other nodes.
  clusterIP: None
  # Nodes find one another before they are ready, and clients also while the cluster makes new copies.
  publishNotReadyAddresses: true
  selector: {app: rondo}
  ports:
    - {name: client, port: 6379}
    - {name: bus, port: 16379}
    - {name: transport, port: 16479}
    - {name: metrics, port: 9121}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rondo
spec:
  # A node is ready only while its slots have all their copies, so the next one stops when the last one is replaced.
  maxUnavailable: 1
  selector:
    matchLabels: {app: rondo}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rondo
  labels: {app: rondo}
spec:
  serviceName: rondo
  replicas: 3
  # After a failure of all nodes, they wait for one another, because each can have the newest data of some slots.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: rondo}
  template:
    metadata:
      labels: {app: rondo}
    spec:
      # A node that stops hands over its slots, for up to leave-timeout (30 s), and 5 s for its replicas.
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: rondo}
      containers:
        - name: rondo
          image: rondo:0.1.0-SNAPSHOT
          args:
            - server
            - --bind
            - $(POD_IP)
            - 127.0.0.1
            - --join
            - rondo-0.rondo:16379,rondo-1.rondo:16379,rondo-2.rondo:16379
            # The copies of a slot go to different machines.
            - --zone
            - $(MACHINE)
            - --dir
            - /data
            - --appendonly
            - "yes"
            - --metrics-port
            - "9121"
            - --requirepass-file
            - /run/secrets/rondo/password
            - --cluster-secret-file
            - /run/secrets/rondo/cluster-secret
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: MACHINE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
            - name: RONDO_JAVA_OPTS
              value: -XX:MaxRAMPercentage=70
          ports:
            - {name: client, containerPort: 6379}
            - {name: bus, containerPort: 16379}
            - {name: transport, containerPort: 16479}
            - {name: metrics, containerPort: 9121}
          livenessProbe:
            httpGet: {path: /live, port: metrics}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: metrics}
            periodSeconds: 5
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /run/secrets/rondo, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          secret: {secretName: rondo, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
