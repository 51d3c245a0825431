{{/* The name of the StatefulSet. Pods and Services add suffixes, and must stay within 63 characters. */}}
{{- define "rondo.name" -}}
{{ ternary .Release.Name (printf "%s-rondo" .Release.Name) (contains "rondo" .Release.Name) | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "rondo.selector" -}}
app.kubernetes.io/name: rondo
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "rondo.labels" -}}
{{ include "rondo.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* An upgrade with --reuse-values may have no serviceAccount. */}}
{{- define "rondo.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{ $account.name | default (ternary (include "rondo.name" .) "default" (not (empty $account.create))) }}
{{- end }}

{{/* The file rondo.conf. The first three pods are the seeds. */}}
{{- define "rondo.conf" -}}
{{- $name := include "rondo.name" . }}
{{- $isRaft := or (eq .Values.commitMode "raft") (not .Values.sharded) }}
{{- $form := ternary "commitMode raft" "a replicated server" .Values.sharded }}
{{- if and $isRaft (not .Values.persistence.enabled) }}
{{- fail (print $form " needs persistence.enabled") }}
{{- end }}
{{- if and $isRaft (lt (int .Values.nodes) 3) }}
{{- fail (print $form " needs at least 3 nodes, or each stop of a pod takes the majority away") }}
{{- end }}
{{- if and .Values.backup.s3 .Values.backup.claim }}
{{- fail "choose either backup.s3 or backup.claim" }}
{{- end }}
{{- $seeds := list }}
{{- range until (min 3 .Values.nodes | int) }}
{{- $seeds = append $seeds (printf "%s-%d.%s-nodes:16379" $name . $name) }}
{{- end -}}
dir /data
cluster-name {{ $name }}.{{ .Release.Namespace }}
{{- if gt (len $seeds) 1 }}
join {{ join "," $seeds }}
{{- end }}
{{- if not .Values.sharded }}
cluster-enabled no
{{- end }}
{{- /* Nodes with the default mode of a replicated server can replace those of a release with another default. */}}
{{- with .Values.commitMode | default (ternary "async" "" .Values.sharded) }}
commit-mode {{ . }}
{{- end }}
{{- if not $isRaft }}
{{- if .Values.persistence.enabled }}
appendonly yes
{{- else }}
save ""
{{- end }}
{{- end }}
leave-timeout {{ int .Values.stop.handoverSeconds }}
requirepass-file /run/secrets/rondo/password
cluster-secret-file /run/secrets/rondo/cluster-secret
enable-admin-command local
metrics-port 9121
{{- if and .Values.sharded .Values.gateway.enabled }}
gateway-port 6380
{{- end }}
{{- if .Values.tls.secret }}
port 0
tls-port 6379
tls-cluster yes
tls-cert-file /run/secrets/tls/tls.crt
tls-key-file /run/secrets/tls/tls.key
tls-ca-cert-file /run/secrets/tls/ca.crt
tls-auth-clients {{ ternary "yes" "no" .Values.tls.authClients }}
{{- else }}
port 6379
{{- end }}
{{- if or .Values.backup.s3 .Values.backup.claim }}
backup-target {{ .Values.backup.s3 | default "/backups" }}
backup-interval {{ int .Values.backup.intervalSeconds }}
backup-keep {{ int .Values.backup.keep }}
{{- end }}
{{- range $directive, $value := .Values.config }}
{{- /* YAML reads "yes" as a boolean, and Helm prints large numbers with an exponent. */}}
{{- if kindIs "bool" $value }}
{{ $directive }} {{ ternary "yes" "no" $value }}
{{- else if kindIs "string" $value }}
{{ $directive }} {{ $value | default (quote "") }}
{{- else }}
{{ $directive }} {{ int64 $value }}
{{- end }}
{{- end }}
{{- end }}
