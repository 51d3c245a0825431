{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "rondo.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rondo.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "rondo.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "rondo.selector" . | nindent 14 }}
      ports: [{port: 6379}, {port: 16379}, {port: 16479}]
    - from: {{ toJson .Values.networkPolicy.clients }}
      ports: [{port: 6379}, {port: 6380}]
    - from: {{ toJson .Values.networkPolicy.monitoring }}
      ports: [{port: 9121}]
{{- end }}
