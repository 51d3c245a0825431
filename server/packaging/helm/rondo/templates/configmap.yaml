apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rondo.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rondo.labels" . | nindent 4 }}
data:
  rondo.conf: |
    {{- include "rondo.conf" . | nindent 4 }}
