{{- define "millrace.name" -}}
{{ .Release.Name | trunc 45 | trimSuffix "-" }}
{{- end }}

{{- define "millrace.selector" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "millrace.labels" -}}
{{ include "millrace.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: millrace-{{ .Chart.Version }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "millrace.domain" -}}
{{ include "millrace.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "millrace.protocol" -}}
{{ if .Values.auth.existingSecret }}SASL_{{ end }}{{ if .Values.tls.existingSecret }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{- define "millrace.controllers" -}}
{{ min (int .Values.controllers) (int .Values.replicas) }}
{{- end }}

{{/* With --reuse-values, an upgrade from a chart without this value does not get its default. */}}
{{- define "millrace.stopWait" -}}
{{ max 1 (int (dig "stopWaitSeconds" 86400 .Values.AsMap)) }}
{{- end }}

{{- define "millrace.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* The replication factor of new topics. */}}
{{- define "millrace.factor" -}}
{{ get .Values.settings "default.replication.factor" | default (min 3 (int .Values.replicas)) }}
{{- end }}

{{- define "millrace.containerSecurity" -}}
readOnlyRootFilesystem: true
allowPrivilegeEscalation: false
capabilities:
  drop: [ALL]
{{- end }}

{{- define "millrace.mounts" -}}
- { name: tmp, mountPath: /tmp }
- { name: config, mountPath: /etc/millrace/config, readOnly: true }
{{- if .Values.tls.existingSecret }}
- { name: tls, mountPath: /etc/millrace/tls, readOnly: true }
{{- end }}
{{- if .Values.auth.existingSecret }}
- { name: auth, mountPath: /etc/millrace/auth, readOnly: true }
{{- end }}
{{- end }}

{{- define "millrace.volumes" -}}
- name: tmp
  emptyDir: {}
- name: config
  configMap:
    name: {{ include "millrace.name" . }}
{{- with .Values.tls.existingSecret }}
- name: tls
  secret:
    secretName: {{ . | quote }}
{{- end }}
{{- with .Values.auth.existingSecret }}
- name: auth
  secret:
    secretName: {{ . | quote }}
{{- end }}
{{- end }}

{{- define "millrace.validate" -}}
{{- if or (lt (int .Values.replicas) 1) (lt (int .Values.controllers) 1) }}
{{- fail "replicas and controllers must be at least 1" }}
{{- end }}
{{- if .Values.external.enabled }}
{{- if not (has .Values.external.type (list "LoadBalancer" "NodePort")) }}
{{- fail (printf "external.type is %s; it must be LoadBalancer or NodePort" .Values.external.type) }}
{{- end }}
{{- if and (eq .Values.external.type "LoadBalancer") (not (contains "{id}" .Values.external.host)) }}
{{- fail "external.host must give each pod its own name, such as broker-{id}.example.com" }}
{{- end }}
{{- if not (or .Values.external.insecure (and .Values.tls.existingSecret .Values.auth.existingSecret)) }}
{{- fail "external access needs tls.existingSecret and auth.existingSecret, or external.insecure=true" }}
{{- end }}
{{- end }}
{{- end }}

{{/* The settings that all pods share. */}}
{{- define "millrace.properties" -}}
{{- $protocol := include "millrace.protocol" . }}
{{- $voters := list }}
{{- range until (int (include "millrace.controllers" .)) }}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" . (include "millrace.name" $) . (include "millrace.domain" $)) }}
{{- end }}
{{- $factor := min 3 (int .Values.replicas) }}
{{- $all := dict
  "controller.quorum.voters" (join "," $voters)
  "controller.quorum.auto.join.enable" "true"
  "listener.security.protocol.map" (printf "CLIENT:%s,CONTROLLER:%s,EXTERNAL:%s" $protocol $protocol $protocol)
  "inter.broker.listener.name" "CLIENT"
  "default.replication.factor" $factor
  "min.insync.replicas" (max 1 (sub $factor 1)) }}
{{- if .Values.tls.existingSecret }}
{{- $all = merge $all (dict
  "config.providers" "dir"
  "config.providers.dir.class" "org.apache.kafka.common.config.provider.DirectoryConfigProvider"
  "config.providers.dir.param.allowed.paths" "/etc/millrace/tls"
  "ssl.keystore.type" "PEM"
  "ssl.keystore.key" "${dir:/etc/millrace/tls:tls.key}"
  "ssl.keystore.certificate.chain" "${dir:/etc/millrace/tls:tls.crt}"
  "ssl.truststore.type" "PEM"
  "ssl.truststore.location" "/etc/millrace/tls/ca.crt") }}
{{- end }}
{{- if .Values.auth.existingSecret }}
{{- $all = merge $all (dict
  "sasl.enabled.mechanisms" "SCRAM-SHA-512"
  "sasl.mechanism.inter.broker.protocol" "SCRAM-SHA-512"
  "sasl.mechanism.controller.protocol" "SCRAM-SHA-512"
  "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer") }}
{{- end }}
{{- range $name, $value := mergeOverwrite $all .Values.settings }}
{{- /* Helm reads large numbers as floats. */}}
{{ $name }}={{ if and (kindIs "float64" $value) (eq (floor $value) $value) }}{{ int64 $value }}{{ else }}{{ $value }}{{ end }}
{{- end }}
{{- end }}

{{/* Derives what differs between the pods from the pod's name, and starts the node. */}}
{{- define "millrace.start" -}}
set -euo pipefail
id=${POD_NAME##*-}
roles=broker
listeners=CLIENT://0.0.0.0:9092
advertised=CLIENT://$POD_NAME.{{ include "millrace.domain" . }}:9092
if ((id < {{ include "millrace.controllers" . }})); then
  roles+=,controller
  listeners+=,CONTROLLER://0.0.0.0:9093
fi
{{- with .Values.external }}
{{- if .enabled }}
host={{ if .host }}{{ .host | squote }}{{ else }}$HOST_IP{{ end }}
listeners+=,EXTERNAL://0.0.0.0:9094
advertised+=,EXTERNAL://${host//'{id}'/$id}:{{ if eq .type "NodePort" }}$(({{ int .firstNodePort }} + id)){{ else }}{{ int .port }}{{ end }}
{{- end }}
{{- end }}
export MILLRACE_NODE_ID=$id MILLRACE_PROCESS_ROLES=$roles
export MILLRACE_LISTENERS=$listeners MILLRACE_ADVERTISED_LISTENERS=$advertised
[[ -z $ZONE ]] || export MILLRACE_BROKER_RACK=$ZONE

# For `kubectl exec POD -- millrace ...`.
bootstrap=$POD_NAME.{{ include "millrace.domain" . }}:9092
{{ include "millrace.client" . }}
{{- if .Values.auth.existingSecret }}

MILLRACE_SASL_JAAS_CONFIG=$(login node)
MILLRACE_INITIAL_ADMINISTRATOR=admin:$(</etc/millrace/auth/admin-password)
export MILLRACE_SASL_JAAS_CONFIG MILLRACE_INITIAL_ADMINISTRATOR
{{- end }}
exec /etc/kafka/docker/run --config /etc/millrace/config/server.properties
{{- end }}

{{/* Raises the replication factor of all topics, once the new pods are there. */}}
{{- define "millrace.replicate" -}}
set -euo pipefail
bootstrap={{ include "millrace.name" . }}-0.{{ include "millrace.domain" . }}:9092
{{ include "millrace.client" . }}
until millrace cluster replicate --factor "$1"; do
  sleep 5
done
{{- end }}

{{/* Writes the settings with which commands connect to $bootstrap. */}}
{{- define "millrace.client" -}}
{{- if .Values.auth.existingSecret -}}
login() {
  local password
  password=$(<"/etc/millrace/auth/$1-password")
  password=${password//\\/\\\\}
  printf 'org.apache.kafka.common.security.scram.ScramLoginModule required username="%s" password="%s";' \
    "$1" "${password//\"/\\\"}"
}
{{ end -}}
(
  umask 077
  {
    echo "bootstrap.servers=$bootstrap"
    echo "security.protocol={{ include "millrace.protocol" . }}"
    {{- if .Values.tls.existingSecret }}
    echo "ssl.truststore.location=/etc/millrace/tls/ca.crt"
    {{- end }}
    {{- if .Values.auth.existingSecret }}
    echo "sasl.mechanism=SCRAM-SHA-512"
    line=$(login node)
    echo "sasl.jaas.config=${line//\\/\\\\}"
    {{- end }}
  } >"$MILLRACE_CONFIG"
)
{{- end }}
