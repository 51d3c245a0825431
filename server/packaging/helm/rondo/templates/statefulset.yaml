apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "rondo.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rondo.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "rondo.name" . }}-nodes
  replicas: {{ int .Values.nodes }}
  # After a failure of all nodes, they wait for one another, because each can have the newest data of some slots.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "rondo.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "rondo.selector" . | nindent 8 }}
      annotations:
        # Without the seeds, so that another number of nodes restarts no pod.
        checksum/config: {{ regexReplaceAll "\njoin .*" (include "rondo.conf" .) "" | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      # The hook, the handover, and the last writes to replicas and disk.
      terminationGracePeriodSeconds: {{ add .Values.stop.waitSeconds .Values.stop.handoverSeconds 30 }}
      enableServiceLinks: false
      serviceAccountName: {{ include "rondo.serviceAccount" . | quote }}
      # A web identity comes with a token of its own.
      automountServiceAccountToken: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ toJson .Values.affinity }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        {{- $keys := list "kubernetes.io/hostname" }}
        {{- if eq .Values.zoneFrom "label" }}
        {{- $keys = append $keys "topology.kubernetes.io/zone" }}
        {{- end }}
        {{- range $keys }}
        - maxSkew: 1
          topologyKey: {{ . }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "rondo.selector" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: rondo
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - /bin/sh
            - -c
            # The flags are not in "env", so that tools in the container don't get them too.
            - >-
              export RONDO_JAVA_OPTS="{{ .Values.javaOptions }}";
              exec /opt/rondo/rondo server /etc/rondo/rondo.conf --bind "$POD_IP" 127.0.0.1 --zone "${ZONE:-$MACHINE}"
              {{- if not .Values.persistence.enabled }} --node-name "$POD_NAME"{{ end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: MACHINE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
            {{- if eq .Values.zoneFrom "label" }}
            # From version 1.35 on, Kubernetes copies this label from the machine to the pod.
            - name: ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            {{- end }}
            # For "rondo admin" in the container.
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef: {name: {{ .Values.secret | default (include "rondo.name" .) | quote }}, key: password}
          {{- with .Values.backup.s3Secret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: client, containerPort: 6379}
            {{- if and .Values.sharded .Values.gateway.enabled }}
            - {name: gateway, containerPort: 6380}
            {{- end }}
            - {name: bus, containerPort: 16379}
            - {name: transport, containerPort: 16479}
            - {name: metrics, containerPort: 9121}
          livenessProbe:
            httpGet: {path: /live, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
          # An update goes on when the previous pod serves. This waits until that pod has its replicas too.
          lifecycle:
            preStop:
              httpGet: {path: "/stoppable?wait={{ int .Values.stop.waitSeconds }}", port: metrics}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/rondo, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/rondo, readOnly: true}
            {{- if .Values.tls.secret }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
            {{- if .Values.backup.claim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: {{ include "rondo.name" . }}}
        - name: secrets
          secret: {secretName: {{ .Values.secret | default (include "rondo.name" .) | quote }}, defaultMode: 0440}
        {{- with .Values.tls.secret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- with .Values.backup.claim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
  {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
  {{- else }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
  {{- end }}
