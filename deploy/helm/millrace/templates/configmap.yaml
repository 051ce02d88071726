{{- include "millrace.validate" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
data:
  server.properties: |
    {{- include "millrace.properties" . | trim | nindent 4 }}
  replicas: {{ int .Values.replicas | quote }}
  await-stop: |
    {{- .Files.Get "files/await-stop" | trim | nindent 4 }}
  replicate: |
    {{- include "millrace.replicate" . | nindent 4 }}
  start: |
    {{- include "millrace.start" . | nindent 4 }}
