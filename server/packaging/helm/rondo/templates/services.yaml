# Gives each pod a name. Nodes must find one another before they serve.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rondo.name" . }}-nodes
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rondo.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "rondo.selector" . | nindent 4 }}
  ports:
    - {name: bus, port: 16379}
    - {name: transport, port: 16479}
    - {name: metrics, port: 9121}
---
# Cluster clients begin here, at a node that serves, and then connect to all pods. In a replicated server, each pod
# passes its clients on to the primary.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rondo.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rondo.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "rondo.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 6379}
{{- if and .Values.sharded .Values.gateway.enabled }}
---
# For clients that know nothing of clusters, or can't reach pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rondo.name" . }}-gateway
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rondo.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.gateway.annotations }}
spec:
  type: {{ .Values.gateway.type }}
  selector:
    {{- include "rondo.selector" . | nindent 4 }}
  ports:
    - {name: gateway, port: 6379, targetPort: gateway}
{{- end }}
