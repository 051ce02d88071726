{{- /* Topics from a smaller cluster, the internal ones too, would keep their few replicas. */}}
{{- $factor := include "millrace.factor" . | int }}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (include "millrace.name" .) }}
{{- $before := dig "data" "server.properties" "" $installed | regexFind "(?m)^default\\.replication\\.factor=[0-9]+" | trimPrefix "default.replication.factor=" }}
{{- $job := printf "%s-replicate-%d" (include "millrace.name" .) $factor }}
{{- $running := lookup "batch/v1" "Job" .Release.Namespace $job }}
{{- $hasGrown := and $before (lt (int $before) $factor) (le $factor (int .Values.replicas)) }}
{{- $isUnfinished := and $running (not (dig "status" "succeeded" 0 $running)) }}
{{- if or $hasGrown $isUnfinished }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $job }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: replicate
          # The pods of a job cannot be changed by a later upgrade.
          image: {{ if $running }}{{ (first $running.spec.template.spec.containers).image | quote }}{{ else }}{{ include "millrace.image" . | quote }}{{ end }}
          command: ["/bin/bash", "/etc/millrace/config/replicate", "{{ $factor }}"]
          env:
            - name: MILLRACE_CONFIG
              value: /tmp/client.properties
          resources:
            requests: { cpu: 100m, memory: 512Mi }
            limits: { memory: 512Mi }
          securityContext:
            {{- include "millrace.containerSecurity" . | nindent 12 }}
          volumeMounts:
            {{- include "millrace.mounts" . | nindent 12 }}
      volumes:
        {{- include "millrace.volumes" . | nindent 8 }}
{{- end }}
