apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "rondo.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rondo.labels" . | nindent 4 }}
spec:
  # A pod counts as unavailable from its eviction on, also while its hook waits for the cluster.
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "rondo.selector" . | nindent 6 }}
